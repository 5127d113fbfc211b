/**
 * The import rules of the source directories. Each rule gives its reason, and there are no exceptions.
 * `npm run check:arrows` enforces them, and forbids cycles. test/repository/arrows.slow.test.ts checks that violations are detected.
 */

const { readdirSync } = require("node:fs");
const { dirname, join } = require("node:path");
const { PURE, SYNTAXES, FOLDERS, NARROWER, PACKAGES } = require("./.arrows.cjs");

const TEST = "[.]test[.]ts$";
const below = (folders) => folders.map((name) => `^src/${name}/`);

/** The directories that have an index.ts. */
const PARTS = readdirSync(join(__dirname, "src"), { recursive: true })
  .filter((path) => /^[^/]+\/(?:[^/]+\/)?index[.]ts$/.test(path))
  .map(dirname)
  // That index is the list of the checks.
  .filter((folder) => folder !== "checks/rules");

module.exports = {
  forbidden: [
    ...Object.entries({ ...FOLDERS, ...NARROWER }).map(([folder, { to, why }]) => ({
      name: `arrows-of-${folder}`,
      comment: `${why} ${folder} may import ${to.join(", ") || "nothing"}.`,
      severity: "error",
      from: { path: `^src/${folder}/`, pathNot: TEST },
      to: { path: "^src/", pathNot: below([folder, ...to]) },
    })),
    {
      name: "only-known-folders",
      comment: "A new folder needs its arrows written here first: otherwise nothing would hold for it.",
      severity: "error",
      from: {},
      to: { path: "^src/", pathNot: below(Object.keys(FOLDERS)) },
    },
    {
      name: "unknown-folders-import-nothing",
      comment: "A new folder needs its arrows written here first: otherwise nothing would hold for it.",
      severity: "error",
      from: { path: "^src/", pathNot: below(Object.keys(FOLDERS)) },
      to: {},
    },
    {
      name: "pure-folders-have-no-io",
      comment:
        "What they say must follow from their arguments alone: no files, clock, processes or randomness.",
      severity: "error",
      from: { path: `^src/(?:${PURE.join("|")})/`, pathNot: TEST },
      // Hashing is pure. source-conventions.test.ts rejects any other use of `crypto`.
      to: { dependencyTypes: ["core"], pathNot: "^(?:node:)?crypto$" },
    },
    ...PARTS.map((part) => ({
      name: `through-the-index-of-${part}`,
      comment:
        "A folder is free to change its files: others, and tests of the whole, see only what its index.ts offers.",
      severity: "error",
      // The index of `commands` is the public API, so tests import the rest of a command from its folder.
      from: { pathNot: [`^src/${part}/`, ...(part === "commands" ? ["^test/", TEST] : [])] },
      to: {
        path: `^src/${part}/`,
        pathNot: PARTS.filter((name) => `${name}/`.startsWith(`${part}/`)).map(
          (name) => `^src/${name}/index[.]ts$`,
        ),
      },
    })),
    {
      name: "cli-only-lists-commands",
      comment: "It sees of a command only how it is registered.",
      severity: "error",
      from: { path: "^src/commands/cli/", pathNot: TEST },
      to: { path: "^src/commands/", pathNot: ["^src/commands/cli/", "/(?:command|index)[.]ts$"] },
    },
    {
      name: "dialects-stand-alone",
      comment:
        "A dialect can be read, changed and removed alone; what two of them share is a syntax without meaning, or belongs to model.",
      severity: "error",
      from: {
        path: "^src/formats/([^/]+)/",
        pathNot: [TEST, "^src/formats/nixos/", "^src/formats/netplan/"],
      },
      to: {
        path: "^src/formats/[^/]+/",
        pathNot: ["^src/formats/$1/", `^src/formats/(?:${SYNTAXES.join("|")})/`],
      },
    },
    {
      name: "nixos-knows-networkd-and-k3s-alone",
      comment: "NixOS installs files of systemd-networkd and k3s, and one reader says what each means.",
      severity: "error",
      from: { path: "^src/formats/nixos/", pathNot: TEST },
      to: {
        path: "^src/formats/[^/]+/",
        pathNot: `^src/formats/(?:nixos|networkd|k3s|${SYNTAXES.join("|")})/`,
      },
    },
    {
      name: "netplan-knows-networkmanager-alone",
      comment: "netplan writes profiles of NetworkManager, and one reader says what those mean.",
      severity: "error",
      from: { path: "^src/formats/netplan/", pathNot: TEST },
      to: {
        path: "^src/formats/[^/]+/",
        pathNot: `^src/formats/(?:netplan|networkmanager|${SYNTAXES.join("|")})/`,
      },
    },
    {
      name: "one-way-to-run-a-process",
      comment: "Time limits, process groups and pipes that stay open are handled in one place.",
      severity: "error",
      from: { path: "^src/", pathNot: [TEST, "^src/hosts/process/"] },
      to: { path: "^(?:node:)?child_process$" },
    },
    {
      name: "library-without-terminal",
      comment: "The function of a verb serves programs too: only its command parses arguments and prints.",
      severity: "error",
      from: { path: "^src/commands/index[.]ts$" },
      to: { path: "^src/output/terminal/", reachable: true },
    },
    {
      name: "src-without-tests",
      comment: "What is shipped must not need what is not.",
      severity: "error",
      from: { path: "^src/", pathNot: TEST },
      to: { path: `^(?:test|bench|tools)/|${TEST}` },
    },
    ...Object.entries(PACKAGES).map(([name, folders]) => ({
      name: `place-of-${name}`,
      comment: `Each package has its place, so that replacing it touches few folders: ${folders.join(", ")}.`,
      severity: "error",
      from: { path: "^src/", pathNot: [TEST, ...below(folders)] },
      to: { path: `node_modules/${name}/` },
    })),
    {
      name: "only-known-packages",
      comment: "A new package needs its place written in .arrows.cjs first.",
      severity: "error",
      from: { path: "^src/", pathNot: TEST },
      to: {
        dependencyTypes: ["npm", "npm-dev", "npm-optional", "npm-peer", "npm-no-pkg", "npm-unknown"],
        pathNot: Object.keys(PACKAGES).map((name) => `node_modules/${name}/`),
      },
    },
    {
      name: "no-orphans",
      comment: "A file that nothing needs and that needs nothing is left over.",
      severity: "error",
      from: {
        orphan: true,
        path: "^src/",
        pathNot: TEST,
      },
      to: {},
    },
    {
      name: "everything-resolves",
      comment: "An import that cannot be found would pass every other rule.",
      severity: "error",
      from: {},
      to: { couldNotResolve: true },
    },
  ],
  options: {
    doNotFollow: { path: ["node_modules", "^dist/"] },
    exclude: { path: "^dist/" },
    tsPreCompilationDeps: true,
    skipAnalysisNotInRules: true,
    detectJSDocImports: false,
    enhancedResolveOptions: {
      cachedInputFileSystem: { cacheDuration: 600_000 },
      conditionNames: ["source", "import", "node", "types", "default"],
      exportsFields: ["exports"],
      extensions: [".ts", ".js"],
    },
  },
};
