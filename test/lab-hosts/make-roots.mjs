import { importTypeScript } from "../../tools/typescript.js";

/** Runs before all tests on hosts. On a new machine this takes minutes, which would count against the first test that boots. */
export async function setup() {
  const { ensureRoot } = await importTypeScript("src/hosts/lab/root/index.ts");
  await ensureRoot();
}
