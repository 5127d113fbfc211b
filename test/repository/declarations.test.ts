import { join } from "node:path";
import ts from "typescript";
import { expect, it } from "vitest";
import { buildPointsman } from "./built.js";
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

it("An IPv4 address is opaque in the source, and still a number for programs that use the package", () => {
  buildPointsman();
  expect(["src/model/ip/ipv4.ts", "dist/model/ip/ipv4.d.ts"].map(isIPv4ANumber)).toEqual([false, true]);
});
