import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import arrows from "../.arrows.cjs";
import { ROOT } from "./spawn.js";

/** The only packages that the source may import. */
const IMPORTED = Object.keys(arrows.PACKAGES);

/** The bundle contains those, and what they depend on. */
const NAMES = [...new Set(IMPORTED.flatMap(withDependencies))].sort();

/** @returns {string} The licence of each bundled library. */
export function renderLicences() {
  const texts = NAMES.map((name) => {
    const folder = join("node_modules", name);
    const licence =
      readdirSync(join(ROOT, folder)).find((file) => /^license(?:\.md)?$/i.test(file)) ?? "LICENSE";
    const { version } = JSON.parse(read(join(folder, "package.json")));
    return `The program contains ${name} ${version}:\n\n${read(join(folder, licence)).trim()}\n`;
  });
  return texts.join("\n\n");
}

/**
 * `npm sbom --omit dev` cannot list the bundled libraries: users do not install them, so they are `devDependencies`.
 *
 * @returns {string} The list of those libraries, in CycloneDX 1.5.
 */
export function renderBillOfMaterials() {
  const own = componentOf("application", "package.json");
  const components = NAMES.map(libraryOf);
  const purlOf = (/** @type {string} */ name) => libraryOf(name).purl;
  const document = {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: { component: own },
    components,
    dependencies: [
      { ref: own.purl, dependsOn: IMPORTED.map(purlOf).sort() },
      ...NAMES.map((name) => ({ ref: purlOf(name), dependsOn: dependenciesOf(name).map(purlOf) })),
    ],
  };
  return `${JSON.stringify(document, null, 2)}\n`;
}

/**
 * @param {string} name
 * @returns {string[]}
 */
function withDependencies(name) {
  return [name, ...dependenciesOf(name).flatMap(withDependencies)];
}

/** @param {string} name */
function dependenciesOf(name) {
  return Object.keys(JSON.parse(read(join("node_modules", name, "package.json"))).dependencies ?? {});
}

/** @param {string} name */
function libraryOf(name) {
  return componentOf("library", join("node_modules", name, "package.json"));
}

/**
 * @param {string} type
 * @param {string} manifest
 */
function componentOf(type, manifest) {
  const { name, version, license } = JSON.parse(read(manifest));
  const purl = `pkg:npm/${name.replace(/^@/, "%40")}@${version}`;
  return { type, "bom-ref": purl, name, version, purl, licenses: [{ expression: license }] };
}

/** @param {string} path */
function read(path) {
  return readFileSync(join(ROOT, path), "utf8");
}
