import type { Block, Lane, Page, PageMatrix, PageTopology, TableCell, Timeline } from "../document/page.js";
import { value } from "../document/words.js";
import { FATE_SIGNS, SPAN_SIGNS, shareOf, splitValues, TONE_SIGNS, usedFates } from "./signs.js";

/** The page as Markdown with GitHub's tables, and without HTML. */
export function renderMarkdown({ subject, title, facts, sections }: Page): string {
  const parts = [
    `# ${inline(title)}`,
    [`- **Kind**: ${subject}`, ...facts.map(({ label, text }) => `- **${label}**: ${inline(text)}`)].join(
      "\n",
    ),
    ...sections.flatMap(({ label, blocks }) => [`## ${label}`, ...blocks.flatMap(renderBlock)]),
  ];
  return `${parts.join("\n\n")}\n`;
}

function renderBlock(block: Block): readonly string[] {
  switch (block.kind) {
    case "heading":
      return [`### ${inline(block.text)}`];
    case "paragraph":
    case "aside":
      return [inline(block.text)];
    case "blank":
      return [`> **To fill in:** ${inline(block.text)}`];
    case "list":
      return [bullets(block.lines)];
    case "code": {
      const fence = fenceFor(block.lines.join("\n"), 3);
      return [[fence, ...block.lines, fence].join("\n")];
    }
    case "table":
      return [
        grid(
          block.head,
          block.rows.map((row) => row.map(cell)),
        ),
      ];
    case "fold":
      return [`**${inline(block.text)}**`, ...block.blocks.flatMap(renderBlock)];
    case "answers":
      return block.answers.flatMap(({ label, lines }) => [
        `### ${label}`,
        ...lines.map((line) => inline(line)),
      ]);
    case "topology":
      return renderTopology(block);
    case "matrix":
      return renderMatrix(block);
    case "timeline":
      return renderTimeline(block);
  }
}

/** In the place of the drawing: the way, and the hosts that have a part in it. */
function renderTopology({ text, boxes, steps }: PageTopology): readonly string[] {
  const way = steps.map((step, at) => `${at + 1}. ${inline(`${step.text} ${step.why}`)}`).join("\n");
  const parts = boxes.flatMap(({ name, label }) => (label === "" ? [] : [`${value(name)}: ${label}`]));
  return [inline(text), way, bullets(parts)].filter((part) => part !== "");
}

function renderMatrix({ text, label, names, cells }: PageMatrix): readonly string[] {
  const rows = cells.map((row, at) => [
    cell(value(names[at] ?? "")),
    ...row.map((each) => {
      const signs =
        each === null
          ? ""
          : `${each.fates.map((fate) => FATE_SIGNS[fate][0]).join(" ")} ${shareOf(each)}`.trim();
      return each?.tone === "bad" ? `**\\[${signs}\\]**` : signs;
    }),
  ]);
  const all = cells.flat().flatMap((each) => each ?? []);
  const notes = [
    all.some(({ tone }) => tone === "bad") ? " A framed cell fails or differs." : "",
    all.some((each) => shareOf(each) !== "") ? " 1/3: the sign holds for one of the cell's three flows." : "",
  ];
  const legend = usedFates(cells).map((sign) => sign.join(" "));
  return [
    inline(text),
    grid(["from ↓ to →", ...names.map((name) => cell(value(name)))], rows),
    `Each cell: ${label.join(", then ")}. ${legend.join(", ")}.${notes.join("")}`,
  ];
}

function renderTimeline({ label, names, rows }: Timeline): readonly string[] {
  const signOf = ({ tone, span }: Lane): readonly string[] => {
    if (tone !== null) return TONE_SIGNS[tone];
    return span === null ? [] : SPAN_SIGNS[span];
  };
  const lines = rows.map(({ day, when, text, lanes }) => [
    cell(/^\d/.test(day) ? `${day} ${when}` : when),
    ...lanes.map((lane) => signOf(lane)[0] ?? ""),
    cell(text),
  ]);
  const legend = [
    ...new Set(rows.flatMap(({ lanes }) => lanes.map((lane) => signOf(lane).join(" ")))),
  ].filter((line) => line !== "");
  return [
    grid([label, ...names.map((name) => cell(value(name))), "event"], lines),
    ...(legend.length === 0 ? [] : [`${legend.join(", ")}.`]),
  ];
}

function bullets(lines: readonly string[]): string {
  return lines.map((line) => `- ${inline(line)}`).join("\n");
}

function grid(head: readonly string[], rows: readonly (readonly string[])[]): string {
  return [head, head.map(() => "---"), ...rows].map((row) => `| ${row.join(" | ")} |`).join("\n");
}

function cell(content: TableCell): string {
  // Readers of Markdown disagree on a backslash before a bar in a table's code, and one that ends the cell there frees the rest.
  const code = (text: string): string =>
    text.includes("\\|") ? plain(text) : span(text).replaceAll("|", "\\|");
  return typeof content === "string" ? inline(content, code) : code(content.verbatim);
}

function inline(text: string, code = span): string {
  return splitValues(text.trim())
    .map((part, at, parts) =>
      at % 2 === 1 ? code(part) : plain(part) || (at > 0 && at < parts.length - 1 ? " " : ""),
    )
    .join("")
    .replace(/^(\d+)([.)])(?=\s|$)/, "$1\\$2")
    .replace(/^[-+=]/, "\\$&");
}

function plain(text: string): string {
  return text.replace(/[\\`*_[\]<>#~&$]|:(?=\/\/)|(?<=www)\./gi, "\\$&").replaceAll("|", "&#124;");
}

function span(text: string): string {
  const fence = fenceFor(text, 1);
  if (text.trim() === "") return "";
  return fence === "`" ? `\`${text}\`` : `${fence} ${text} ${fence}`;
}

function fenceFor(text: string, least: number): string {
  return "`".repeat(
    (text.match(/`+/g) ?? []).reduce((most, { length }) => Math.max(most, length + 1), least),
  );
}
