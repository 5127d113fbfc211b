import { readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import arrows from "../.arrows.cjs";
import { ROOT } from "./spawn.js";

/** The only packages that the source may import. None of them depends on another, and the bundles contain them all. */
const NAMES = Object.keys(arrows.PACKAGES).sort();

/** @returns {string} The licence of each bundled library. */
export function renderLicences() {
  const texts = NAMES.map((name) => {
    const folder = join("node_modules", name);
    const licence = readdirSync(join(ROOT, folder)).find((file) => /^license$/i.test(file)) ?? "LICENSE";
    const { version } = JSON.parse(read(join(folder, "package.json")));
    return `The program and the library contain ${name} ${version}:\n\n${read(join(folder, licence)).trim()}\n`;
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
  const components = NAMES.map((name) => componentOf("library", join("node_modules", name, "package.json")));
  const document = {
    bomFormat: "CycloneDX",
    specVersion: "1.5",
    version: 1,
    metadata: { component: own },
    components,
    dependencies: [
      { ref: own.purl, dependsOn: components.map(({ purl }) => purl) },
      ...components.map(({ purl }) => ({ ref: purl, dependsOn: [] })),
    ],
  };
  return `${JSON.stringify(document, null, 2)}\n`;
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
