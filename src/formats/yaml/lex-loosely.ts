import { CST, Lexer } from "yaml";

/** The marks by which the lexer announces a document, the end of a flow, and a scalar; they are no part of the text. */
const MARKS: readonly string[] = [CST.DOCUMENT, CST.FLOW_END, CST.SCALAR];

/**
 * The lexemes of a text as libyaml and its port to Go see them: unlike YAML 1.2, they allow any indentation inside brackets and quotes
 * (scanner.c, yaml_parser_unroll_indent).
 */
export function* lexLoosely(text: string): Generator<string, void> {
  const lexer = new Lexer();
  let [offset, depth, indent, isPlain] = [0, 0, 0, false];
  // The lexer has no option for this. It keeps the least indentation of the next line in this field.
  Object.defineProperty(lexer, "indentNext", {
    get: () => (depth > 0 || (!isPlain && /["']/.test(text.charAt(offset))) ? 0 : indent),
    set: (value: number) => {
      indent = value;
    },
  });
  for (const lexeme of lexer.lex(text)) {
    if (!isPlain && (lexeme === "[" || lexeme === "{")) depth += 1;
    if (!isPlain && (lexeme === "]" || lexeme === "}")) depth = Math.max(0, depth - 1);
    if (isPlain || !MARKS.includes(lexeme)) offset += lexeme.length;
    isPlain = !isPlain && lexeme === CST.SCALAR;
    yield lexeme;
  }
}
