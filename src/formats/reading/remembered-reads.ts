import {
  type ConfigurationTree,
  cached,
  type HostConfiguration,
  type HostFacts,
  isSameList,
  memoized,
} from "#model/index.js";

type Reader = (tree: ConfigurationTree, path: string) => HostConfiguration;

/** A reader's queries to a file tree, the answers, and its result. */
export interface KeptReading {
  readonly questions: readonly Question[];
  readonly configuration: HostConfiguration;
}

type Question =
  | { readonly kind: "read"; readonly path: string; readonly answer: string | null }
  | { readonly kind: "list"; readonly path: string; readonly answer: readonly string[] };

/** The current files and the edited ones. */
const KEPT = 2;

const readingsOf = memoized((_host: HostFacts) => new Map<Reader, Map<string, KeptReading[]>>());

/** Runs a format's reader once for each version of a host's files, so that the boot and the editors share the result. */
export function readOnce(read: Reader, tree: ConfigurationTree, path: string): HostConfiguration {
  if (tree.host === undefined) return read(tree, path);
  const byPath = cached(readingsOf(tree.host), read, () => new Map());
  return recallReading(
    cached(byPath, path, () => []),
    tree,
    (asked) => read(asked, path),
  );
}

/**
 * Memoises a pure reader in `kept`: it runs only if the files differ from those of its last two readings. The file tree gets the same
 * queries every time, so a recorder sees no difference.
 */
export function recallReading(
  kept: KeptReading[],
  tree: ConfigurationTree,
  read: (tree: ConfigurationTree) => HostConfiguration,
): HostConfiguration {
  const same = kept.find(({ questions }) => questions.every((question) => isAnsweredAlike(tree, question)));
  const reading = same ?? readAgain(read, tree);
  kept.splice(0, KEPT, reading, ...kept.filter((other) => other !== reading).slice(0, KEPT - 1));
  return reading.configuration;
}

function isAnsweredAlike(tree: ConfigurationTree, { kind, path, answer }: Question): boolean {
  if (kind === "read") return tree.read(path) === answer;
  return isSameList(tree.list(path), answer);
}

function readAgain(
  read: (tree: ConfigurationTree) => HostConfiguration,
  tree: ConfigurationTree,
): KeptReading {
  const questions: Question[] = [];
  const asked: ConfigurationTree = {
    host: tree.host,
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
  return { questions, configuration: read(asked) };
}
