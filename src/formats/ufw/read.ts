import {
  findRefusedForm,
  forBothFamilies,
  openChain,
  type RuleDraft,
  type RuleFile,
  readRestore,
  sayOfRules,
} from "#formats/netfilter/index.js";
import { maskSecrets } from "#formats/secrets/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type FleetHost,
  type HostConfiguration,
  type Issue,
  overlayTree,
  type RuleCommand,
  type Source,
} from "#model/index.js";
import { type Family, IPV4 } from "#model/ip/index.js";
import { addChains, DIRECTIONS, STOCK_RULES, type UfwSetting, WITHOUT_IPV6 } from "./chains.js";
import { findUfwPaths } from "./paths.js";

/** The rules that ufw loads on a host: none unless the config directory has a ufw.conf that enables it. */
export function readUfw(host: FleetHost, tree: ConfigurationTree): HostConfiguration {
  const paths = findUfwPaths(host, tree);
  const open = (name: string): RuleFile | null => {
    const file = paths.get(`/etc/${name}`) ?? name;
    const text = tree.read(file);
    return text === null ? null : { file, text: maskSecrets(file, text) };
  };
  const main = open("ufw/ufw.conf");
  if (main === null) return emptyConfiguration();
  const scripts = [open("default/ufw") ?? [], main].flat();
  const settings = new Map(scripts.flatMap(parseSettings));
  const enabled = settings.get("ENABLED");
  if (/^(?:no|NO)$/.test(enabled?.value ?? "")) return emptyConfiguration();
  const doubts = YES.test(enabled?.value ?? "") ? [] : [doubtSwitch(enabled, main)];
  const refused = scripts.flatMap(
    ({ file, text }) => findRefusedForm(text, "ufw", (index) => lineOf(file, index)) ?? [],
  );
  const source = enabled?.source ?? lineOf(main.file, 0);
  const { rules, issues } = forBothFamilies((family) => readRules(family, settings, open, source));
  return { ...emptyConfiguration(), rules, issues: [...doubts, ...refused, ...issues] };
}

/** The rules that `ufw enable` loads. Where the config directory has no copies, ufw is taken to be as it was installed. */
export function readStoredUfw(host: FleetHost, tree: ConfigurationTree): readonly RuleCommand[] {
  const texts = [...findUfwPaths(host, tree)].flatMap(
    ([at, path]): readonly (readonly [string, string])[] => {
      if (at.endsWith("/ufw.conf")) return [[path, "ENABLED=yes\n"] as const];
      return /\/user6?\.rules$/.test(at) && tree.read(path) === null ? [[path, ""] as const] : [];
    },
  );
  return readUfw(host, overlayTree(tree, new Map(texts))).rules ?? [];
}

const YES = /^(?:yes|YES)$/;

/** ufw always writes one of the two values, so this copy does not tell whether the host's firewall is on. */
function doubtSwitch(enabled: UfwSetting | undefined, { file }: RuleFile): Issue {
  const expected = "`ENABLED=yes` or `ENABLED=no`";
  return enabled === undefined
    ? sayOfRules.cutOff(lineOf(file, 0), expected)
    : sayOfRules.unread(enabled.source, expected, enabled.value);
}

function readRules(
  family: Family,
  settings: ReadonlyMap<string, UfwSetting>,
  open: (name: string) => RuleFile | null,
  source: Source,
): RuleDraft {
  const ipv6 = settings.get("IPV6");
  if (family !== IPV4 && ipv6 !== undefined && !YES.test(ipv6.value))
    return draftOf(WITHOUT_IPV6, ipv6.source);
  const six = family === IPV4 ? "" : "6";
  const draft: RuleDraft = { rules: [], issues: [] };
  for (const direction of DIRECTIONS) {
    const stock = { value: direction === "output" ? "ACCEPT" : "DROP", source };
    const policy = settings.get(`DEFAULT_${direction.toUpperCase()}_POLICY`) ?? stock;
    if (/^(?:ACCEPT|DROP|REJECT)$/.test(policy.value)) addChains(draft, `ufw${six}`, direction, policy);
    else draft.issues.push(sayOfRules.unread(policy.source, "`ACCEPT`, `DROP` or `REJECT`", policy.value));
  }
  // Most hosts keep two of the files as installed. Nothing can be assumed of the one that `ufw allow` writes.
  const assumed = {
    before: draftOf(STOCK_RULES[family.name], source),
    after: draftOf({}, source),
    user: { rules: [], issues: [sayOfRules.missingFile(source, `/etc/ufw/user${six}.rules`)] },
  };
  const parts = Object.entries(assumed).map(([name, otherwise]) => {
    const file = open(`ufw/${name}${six}.rules`);
    return file === null ? otherwise : readRestore(file, "keep");
  });
  const hooks = DIRECTIONS.map((each) => [`ufw${six}-before-${each}`, [`-j ufw${six}-user-${each}`]]);
  const all = [draft, ...parts, draftOf(Object.fromEntries(hooks), source)];
  return { rules: all.flatMap(({ rules }) => rules), issues: all.flatMap(({ issues }) => issues) };
}

type Setting = readonly [name: string, UfwSetting];

/** Both files are read by sh. */
function parseSettings({ file, text }: RuleFile): readonly Setting[] {
  return text.split("\n").flatMap((line, index): readonly Setting[] => {
    const [, name, value = ""] = /^\s*(?:export +)?(\w+)=["']?([^\s"';]*)/.exec(line) ?? [];
    return name === undefined ? [] : [[name, { value, source: lineOf(file, index) }]];
  });
}

function lineOf(file: string, index: number): Source {
  return { file, line: index + 1, column: 1 };
}

function draftOf(chains: Readonly<Record<string, readonly string[]>>, source: Source): RuleDraft {
  const draft: RuleDraft = { rules: [], issues: [] };
  for (const [name, rules] of Object.entries(chains))
    openChain(draft, "filter", name, source).add(source, ...rules);
  return draft;
}
