import { baseName, effectTable, parseLineStatements, type WrittenStatement } from "#formats/reading/index.js";
import { singleQuote } from "#model/text/index.js";
import type { UciSection, UciValue } from "./document.js";
import { parseUci } from "./parse.js";

/** By the type of the section. Options that start with `_` are notes of other tools. */
const effectOf = effectTable({
  none: [
    String.raw`\w+\.(?:_\w+|comment|description)`,
    String.raw`(?:rule|redirect|nat|forwarding)\.name`,
    // These have an effect only through their options.
    "interface|device|globals|route|rule6|route6|host|domain|cname|dnsmasq|odhcpd|dhcp|defaults",
  ],
  dns: [
    String.raw`dhcp\.dhcp_option=(?:6|option:dns-server),[\d., ]*`,
    String.raw`interface\.(?:dns|dns_search|dns_metric|peerdns)`,
    String.raw`(?:domain|cname)\.\w+`,
    String.raw`host\.(?:dns|name)`,
    String.raw`dnsmasq\.(?:server|address|domain|local|noresolv|cachesize|rebind_domain)`,
  ],
});

/** Each section and each option value is a statement. In a non-UCI file, such as an included script, each line is one. */
export function parseUciStatements(text: string, file: string): readonly WrittenStatement[] {
  const { sections, issues } = parseUci(text, file);
  if (sections.length === 0 || issues.some(({ severity }) => severity === "error"))
    return parseLineStatements(text, file);
  const config = baseName(file).replace(/.*\./, "");
  return sections.flatMap((section, block) => {
    const { type, name, options, source } = section;
    const label = name === null ? `${config}.@${type}` : `${config}.${name}`;
    const scope = `${type} ${label}`;
    const head: WrittenStatement = {
      scope,
      block,
      key: label,
      value: "",
      source,
      effect: effectOf(type, ""),
      write: (other) => render(other === null ? sections.toSpliced(block, 1) : sections, null, null),
    };
    const values = options.flatMap((option) =>
      option.values.map(
        (value): WrittenStatement => ({
          scope,
          block,
          key: `${label}.${option.name}`,
          value: value.text,
          source: value.source,
          effect: effectOf(`${type}.${option.name}`, value.text),
          write: (other) => render(sections, value, other),
        }),
      ),
    );
    return [head, ...values];
  });
}

function render(sections: readonly UciSection[], replaced: UciValue | null, other: string | null): string {
  const lines = sections.flatMap(({ type, name, options }) => [
    `config ${type} ${name === null ? "" : singleQuote(name)}`,
    ...options.flatMap((option) =>
      option.values
        .flatMap((value) => (value === replaced ? (other ?? []) : value.text))
        .map((text) => `${option.isList ? "list" : "option"} ${option.name} ${singleQuote(text)}`),
    ),
  ]);
  return `${lines.join("\n")}\n`;
}
