import { join } from "node:path";
import ts from "@typescript/typescript6";
import { expect, it } from "vitest";
import { ROOT } from "./root.js";

function isIPv4ANumber(path: string): boolean | undefined {
  const program = ts.createProgram([join(ROOT, path)], { strict: true, types: [], lib: ["lib.es5.d.ts"] });
  const checker = program.getTypeChecker();
  const alias = program
    .getSourceFile(join(ROOT, path))
    ?.statements.filter(ts.isTypeAliasDeclaration)
    .find(({ name }) => name.text === "IPv4");
  return alias && checker.isTypeAssignableTo(checker.getTypeAtLocation(alias), checker.getNumberType());
}

// release.tools.test.ts checks that it is still a number for programs that use the package.
it("An IPv4 address is opaque in the source", () => {
  expect(isIPv4ANumber("src/model/ip/ipv4.ts")).toBe(false);
});
