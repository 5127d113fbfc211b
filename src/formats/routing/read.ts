import {
  type ConfigurationTree,
  emptyConfiguration,
  type HostConfiguration,
  issuesOf,
} from "#model/index.js";

/** The start of a line that runs a routing protocol or adds static routes. BIRD's `include` may hide either. */
export const ROUTE_SOURCE =
  /^[ \t]*(?:router (?:bgp|ospf6?|rip(?:ng)?|isis|babel|eigrp|openfabric)|ip(?:v6)? route|(?:protocol|template)[ \t]+(?:bgp|ospf|rip|babel|static)|include)(?=[\s{]|$)/m;

const { error, unmodelled } = issuesOf("routing");

const missingFile = error("missing-file", (path: string) => ({
  message: `No config file of a routing daemon at \`${path}\`.`,
  hint: "Fix the path in the fleet file.",
}));

const runTimeRoutes = unmodelled("run-time-routes", (words: string) => ({
  message: `A routing daemon sets this host's routes at run time (\`${words}\`), so they are not known from its files.`,
  hint: "Read the live routes with `pointsman collect`. If the daemon does not run, remove this file from the host's `configuration`.",
}));

/** Reports the first line through which the daemon sets routes. */
export function readRouting(tree: ConfigurationTree, path: string): HostConfiguration {
  const text = tree.read(path);
  if (text === null)
    return { ...emptyConfiguration(), issues: [missingFile({ file: path, line: 1, column: 1 }, path)] };
  const found = ROUTE_SOURCE.exec(text);
  if (found === null) return emptyConfiguration();
  const source = { file: path, line: text.slice(0, found.index).split("\n").length, column: 1 };
  return { ...emptyConfiguration(), issues: [runTimeRoutes(source, found[0].trim())] };
}
