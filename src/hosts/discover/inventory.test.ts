import { expect, it } from "vitest";
import { parseInventory } from "./inventory.js";

function parse(own: object) {
  return parseInventory(JSON.stringify({ _meta: { hostvars: { n1: own } }, nodes: { hosts: ["n1"] } }));
}

it.each([
  [{ ansible_host: "10.5.0.11", ansible_user: "ops" }, "ops@10.5.0.11"],
  [{ ansible_host: "fd00::1", ansible_port: 2222 }, "ssh://[fd00::1]:2222"],
  [{ ansible_user: "a", ansible_ssh_user: "b" }, "b@n1"],
  [{ ansible_host: "{{ inventory_hostname }}.lan" }, "n1.lan"],
  [{ ansible_host: { __ansible_unsafe: "10.5.0.11" } }, "10.5.0.11"],
])("A host with %j is reached at %s", (own, ssh) => {
  expect([...parse(own).hosts]).toEqual([["n1", ssh]]);
});

it.each([
  [{ ansible_connection: "local" }, "connection"],
  [{ ansible_host: "{{ node_ip }}" }, "value"],
  [{ ansible_user: { __ansible_vault: "x" } }, "value"],
  [{ ansible_host: "-v" }, "value"],
  [{ ansible_port: "ssh" }, "value"],
])("A host with %j is skipped for its %s", (own, why) => {
  expect(parse(own)).toEqual({ hosts: new Map(), skipped: [{ name: "n1", why }] });
});

it("A host without variables is reached by its name, and other text has no hosts", () => {
  expect([...parseInventory('{"nodes": {"hosts": ["n2"]}}').hosts]).toEqual([["n2", "n2"]]);
  expect(parseInventory("[nodes]").hosts.size).toBe(0);
});
