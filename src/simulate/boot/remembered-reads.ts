import {
  type ConfigurationFile,
  type ConfigurationTree,
  type HostConfiguration,
  isSameList,
} from "#model/index.js";

type Reader = (tree: ConfigurationTree, file: ConfigurationFile) => HostConfiguration;

/** What a reader asked a tree, what it was told, and what it made of that. */
interface Reading {
  readonly questions: readonly Question[];
  readonly configuration: HostConfiguration;
}

type Question =
  | { readonly kind: "read"; readonly path: string; readonly answer: string | null }
  | { readonly kind: "list"; readonly path: string; readonly answer: readonly string[] };

/** The files as they are, and as they are edited. */
const KEPT = 2;

/**
 * A pure reader that parses an entry of a fleet file once for as long as its files stay the same. The tree is asked the same questions
 * every time, so whoever records them sees no difference.
 */
export function rememberReads(read: Reader): Reader {
  const known = new WeakMap<ConfigurationFile, readonly Reading[]>();
  return (tree, file) => {
    const readings = known.get(file) ?? [];
    const same = readings.find(({ questions }) =>
      questions.every((question) => isAnsweredAlike(tree, question)),
    );
    const reading = same ?? readAnew(read, tree, file);
    known.set(file, [reading, ...readings.filter((other) => other !== reading)].slice(0, KEPT));
    return reading.configuration;
  };
}

function isAnsweredAlike(tree: ConfigurationTree, { kind, path, answer }: Question): boolean {
  if (kind === "read") return tree.read(path) === answer;
  return isSameList(tree.list(path), answer);
}

function readAnew(read: Reader, tree: ConfigurationTree, file: ConfigurationFile): Reading {
  const questions: Question[] = [];
  const asked: ConfigurationTree = {
    host: file.host,
    read: (path) => {
      const answer = tree.read(path);
      questions.push({ kind: "read", path, answer });
      return answer;
    },
    list: (path) => {
      const answer = tree.list(path);
      questions.push({ kind: "list", path, answer });
      return answer;
    },
  };
  return { questions, configuration: read(asked, file) };
}
