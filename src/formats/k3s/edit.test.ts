import { describe, expect, it } from "vitest";
import type { Edit } from "#formats/editing/index.js";
import { linkName } from "#model/index.js";
import { editK3s } from "./edit.js";

const nodeIp: Edit = { subject: "node-ip", link: null, from: null, to: "10.30.0.2" };
const backend: Edit = { subject: "flannel-backend", link: null, from: null, to: "host-gw" };

function editedFiles(
  files: Readonly<Record<string, string>>,
  path: string,
  ...edits: readonly Edit[]
): unknown {
  const below = (folder: string): readonly string[] =>
    Object.keys(files).filter((file) => file.startsWith(`${folder}/`));
  const result = editK3s({ read: (file) => files[file] ?? null, list: below }, path, edits);
  return result.ok
    ? Object.fromEntries(result.value.map(({ path: file, text }) => [file, text]))
    : result.error;
}

describe("editK3s", () => {
  it("edits values in config.yaml in place, keeping comments and quotes", () => {
    const text = `# 10.10.0.2 is the node
node-ip: "10.10.0.2"   # node
advertise-address: 10.10.0.2
flannel-backend: vxlan
`;
    expect(editedFiles({ "config.yaml": text }, "config.yaml", nodeIp, backend)).toEqual({
      "config.yaml": `# 10.10.0.2 is the node
node-ip: "10.30.0.2"   # node
advertise-address: 10.10.0.2
flannel-backend: host-gw
`,
    });
  });

  it.each([
    {
      name: "none",
      before: "server: https://a:6443\n",
      after: "server: https://a:6443\ntls-san: 10.0.0.9\n",
    },
    { name: "a list", before: "tls-san: # names\n  - a\n", after: "tls-san: # names\n  - 10.0.0.9\n  - a\n" },
    { name: "brackets", before: "tls-san: [a, b]\n", after: "tls-san: [10.0.0.9, a, b]\n" },
    { name: "one name", before: 'tls-san: "a"\n', after: 'tls-san: "10.0.0.9,a"\n' },
  ])("adds a name to those of the certificate: $name", ({ before, after }) => {
    const edit: Edit = { subject: "tls-san", link: null, from: null, to: "10.0.0.9" };
    expect(editedFiles({ "config.yaml": before }, "config.yaml", edit)).toEqual({ "config.yaml": after });
    expect(editedFiles({ "config.yaml": after }, "config.yaml", edit)).toEqual({});
  });

  it("edits the drop-in that takes effect", () => {
    const files = {
      "config.yaml": "flannel-backend: vxlan\n",
      "config.yaml.d/10.yaml": "flannel-backend: vxlan\nnode-ip:\n  - 10.10.0.2\n  - fd00::2\n",
    };
    expect(editedFiles(files, "config.yaml", backend, nodeIp)).toEqual({
      "config.yaml.d/10.yaml": "flannel-backend: host-gw\nnode-ip:\n  - 10.30.0.2\n  - fd00::2\n",
    });
  });

  it("writes the words of a unit's command, and of the drop-in that replaces it", () => {
    const unit =
      "[Service]\nExecStart=/usr/bin/k3s server \\\n  --node-ip 10.10.0.2 \\\n  --flannel-backend=vxlan\n";
    expect(editedFiles({ "k3s.service": unit }, "k3s.service", nodeIp, backend)).toEqual({
      "k3s.service":
        "[Service]\nExecStart=/usr/bin/k3s server \\\n  --node-ip 10.30.0.2 \\\n  --flannel-backend=host-gw\n",
    });
    const files = {
      "k3s.service": unit,
      "k3s.service.d/o.conf": "[Service]\nExecStart=\nExecStart=/usr/bin/k3s server --node-ip=10.10.0.2\n",
    };
    expect(editedFiles(files, "k3s.service", nodeIp, backend)).toEqual({
      "k3s.service.d/o.conf": "[Service]\nExecStart=\nExecStart=/usr/bin/k3s server --node-ip=10.30.0.2\n",
      "config.yaml.d/unit-k3s.yaml": "flannel-backend: host-gw\n",
    });
  });

  it("adds a missing flag as a line in config.yaml, or in a new drop-in, but never to the unit", () => {
    expect(editedFiles({ "config.yaml": "cluster-init: true" }, "config.yaml", backend)).toEqual({
      "config.yaml": "cluster-init: true\nflannel-backend: host-gw\n",
    });
    const unit = "[Service]\nExecStart=/usr/bin/k3s server \\\n  --cluster-init\nRestart=always\n";
    expect(editedFiles({ "k3s.service": unit }, "k3s.service", backend)).toEqual({
      "config.yaml.d/unit-k3s.yaml": "flannel-backend: host-gw\n",
    });
    const path = "s1/etc/systemd/system/k3s.service";
    const name: Edit = { subject: "tls-san", link: null, from: null, to: "10.0.0.9" };
    expect(editedFiles({ [path]: unit.replace("init", "init --tls-san api") }, path, backend, name)).toEqual({
      "s1/etc/rancher/k3s/config.yaml.d/unit-k3s.yaml": "flannel-backend: host-gw\ntls-san+: 10.0.0.9\n",
    });
  });

  it("changes nothing if the edits are already applied", () => {
    expect(editedFiles({ "config.yaml": "flannel-backend: host-gw\n" }, "config.yaml", backend)).toEqual({});
  });

  it("refuses a value that a variable gives, and says what to write", () => {
    const unit =
      "[Service]\nEnvironmentFile=/etc/k3s.env\nExecStart=/usr/bin/k3s server --cluster-init --node-ip=$NODE_IP\n";
    const found = editedFiles({ "k3s.service": unit }, "k3s.service", nodeIp);
    expect(found).toMatchObject({
      message: "Cannot edit `--node-ip`: its value is not in the config files.",
      hint: "Set `--node-ip=10.30.0.2` yourself where the value is defined.",
      source: { file: "k3s.service", line: 3 },
    });
  });

  it("refuses to add a name to a `tls-san` whose value is unknown", () => {
    const unit = "[Service]\nEnvironmentFile=/etc/k3s.env\nExecStart=/usr/bin/k3s server --tls-san=$NAME\n";
    const edit: Edit = { subject: "tls-san", link: null, from: null, to: "10.0.0.9" };
    expect(editedFiles({ "k3s.service": unit }, "k3s.service", edit)).toMatchObject({
      hint: "Set `--tls-san=10.0.0.9` yourself where the value is defined.",
      source: { line: 3 },
    });
  });

  it("refuses an edit that is not a k3s flag", () => {
    const mtu: Edit = { subject: "mtu", link: linkName("eth0"), from: null, to: 9000 };
    expect(editedFiles({ "config.yaml": "" }, "config.yaml", mtu)).toMatchObject({
      message: "Cannot change `mtu` in `config.yaml`, which only holds k3s flags.",
    });
  });
});

describe("editK3s: the server URL", () => {
  const server: Edit = { subject: "server", link: null, from: null, to: "https://10.30.0.1:6443" };

  it("writes it in config.yaml, a command and an environment file", () => {
    expect(
      editedFiles({ "config.yaml": 'server: "https://10.10.0.1:6443"\n' }, "config.yaml", server),
    ).toEqual({
      "config.yaml": 'server: "https://10.30.0.1:6443"\n',
    });
    const files = {
      "etc/k3s-agent.service":
        "[Service]\nEnvironmentFile=/etc/k3s-agent.env\nExecStart=/usr/bin/k3s agent\n",
      "etc/k3s-agent.env": "K3S_URL=https://10.10.0.1:6443\n",
    };
    expect(editedFiles(files, "etc", server)).toEqual({
      "etc/k3s-agent.env": "K3S_URL=https://10.30.0.1:6443\n",
    });
  });
});
