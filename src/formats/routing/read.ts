import { parseLineStatements, type WrittenStatement } from "#formats/reading/index.js";
import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  issuesOf,
} from "#model/index.js";

/** The start of a line that runs a routing protocol, or adds static routes or addresses. BIRD's `include` may hide them. */
export const ROUTE_SOURCE =
  /^[ \t]*(?:router (?:bgp|ospf6?|rip(?:ng)?|isis|babel|eigrp|openfabric)|ip(?:v6)? (?:route|address)|(?:protocol|template)[ \t]+(?:bgp|ospf|rip|babel|static)|include)(?=[\s{]|$)/m;

const ADDRESS = /^[ \t]*ip(?:v6)? address(?= )/m;

const { error, unmodelled } = issuesOf("routing");

const HINT =
  "Only a snapshot from `pointsman collect` has them. If the daemon does not run, remove this file from the host's `configuration`.";

const missingFile = error("missing-file", (path: string) => ({
  message: `No config file of a routing daemon at \`${path}\`.`,
  hint: "Fix the path in the fleet file.",
}));

const runTimeRoutes = unmodelled("run-time-routes", (words: string) => ({
  message: `A routing daemon sets this host's routes at run time (\`${words}\`), so they are not known from its files.`,
  hint: HINT,
}));

const addresses = unmodelled("addresses", (words: string) => ({
  message: `A routing daemon sets addresses of this host (\`${words}\`), which are not read from its files.`,
  hint: HINT,
}));

/** Reports the first line through which the daemon sets addresses, or else routes. */
export function readRouting(tree: ConfigurationTree, path: string): HostConfiguration {
  const text = tree.read(path);
  if (text === null)
    return { ...emptyConfiguration(), issues: [missingFile({ file: path, line: 1, column: 1 }, path)] };
  const address = ADDRESS.exec(text);
  const found = address ?? ROUTE_SOURCE.exec(text);
  if (found === null) return emptyConfiguration();
  const source = { file: path, line: text.slice(0, found.index).split("\n").length, column: 1 };
  return {
    ...emptyConfiguration(),
    issues: [(address ? addresses : runTimeRoutes)(source, found[0].trim())],
  };
}

/** Each line is a statement, except FRR's comments, which start with `!`. */
export function parseRoutingStatements(text: string, file: string): readonly WrittenStatement[] {
  return parseLineStatements(text, file).filter(({ value }) => !value.startsWith("!"));
}
