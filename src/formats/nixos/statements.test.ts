import { expect, it } from "vitest";
import { listNixosStatements } from "./statements.js";

function keysOf(source: string): readonly string[] {
  const flake = `{
  outputs = { self, nixpkgs }: {
    nixosConfigurations.n1 = nixpkgs.lib.nixosSystem {
      modules = [ { networking.hostName = "n1"; environment.etc.checkout = ${source}; } ];
    };
  };
}`;
  const tree = { read: (path: string) => (path === "flake.nix" ? flake : null), list: () => [] };
  return listNixosStatements(tree, "flake.nix").map(({ key }) => key);
}

it("A flake as the value of an option is one statement, whereas another set has one for each attribute", () => {
  expect(keysOf("{ source = self; }")).toEqual(["networking.hostName", "environment.etc.checkout.source"]);
  expect(keysOf('{ text = "a"; mode = "0444"; }')).toHaveLength(3);
});
