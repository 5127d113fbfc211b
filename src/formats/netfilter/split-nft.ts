/** A statement of nft(8); tables, chains and sets have others inside. */
export interface NftStatement {
  readonly text: string;
  /** From 0. */
  readonly line: number;
  readonly inner: NftStatement[];
}

const TOKEN = /"[^"\n]*"|#.*|\\\r?\n|[{};\n]|[^"#\\{};\n]+|./g;
const BLOCK = /^(?:table|chain|set|map|flowtable|counter|limit|quota) [\w .-]+$/;

interface Splitter {
  readonly blocks: NftStatement[][];
  text: string;
  line: number;
  /** Open braces of lists, within which a line goes on. */
  lists: number;
}

/** Splits a text into statements; null where its braces do not pair. */
export function splitNft(text: string): readonly NftStatement[] | null {
  const top: NftStatement[] = [];
  const state: Splitter = { blocks: [top], text: "", line: 0, lists: 0 };
  let line = 0;
  for (const [token] of `${text}\n`.matchAll(TOKEN)) {
    if (state.text === "") state.line = line;
    if (!token.startsWith("#")) take(state, token);
    if (token.endsWith("\n")) line += 1;
  }
  return state.blocks.at(-1) === top && state.lists === 0 ? top : null;
}

function take(state: Splitter, token: string): void {
  const opens = token === "{" && state.lists === 0 && state.text.length < 256 && BLOCK.test(state.text);
  if (!opens && (state.lists > 0 || !/^[};\n]$/.test(token))) {
    state.lists += Number(token === "{") - Number(token === "}");
    const words = token.replace(/[\\\s]+/g, " ");
    state.text += state.text === "" ? words.trimStart() : words;
    return;
  }
  const inner: NftStatement[] = [];
  if (state.text !== "") state.blocks.at(-1)?.push({ text: state.text.trim(), line: state.line, inner });
  state.text = "";
  if (opens) state.blocks.push(inner);
  if (token === "}") state.blocks.pop();
}
