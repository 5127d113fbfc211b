import { describe, expect, it } from "vitest";
import { parseMember } from "./member.js";

describe("A host's report on its etcd member", () => {
  it.each([
    ['curl\n{"health":"true"}\ncode 0\n', { kind: "healthy" }],
    ['curl\n{"health":"true","reason":""}\ncode 0\n', { kind: "healthy" }],
    ['wget\n{"health": true}\ncode 0\n', { kind: "healthy" }],
    ['curl\n{"health":"false"}\ncode 0\n', { kind: "unhealthy", what: "it has no leader" }],
    [
      'curl\n{"health":"false","reason":"ALARM NOSPACE"}\ncode 0\netcd_server_has_leader 1\n',
      { kind: "unhealthy", what: "it reports `ALARM NOSPACE`" },
    ],
    [
      'curl\n{"health":"false"}\ncode 0\netcd_server_has_leader 1\netcd_server_is_learner 0\n',
      {
        kind: "unhealthy",
        what: "its leader does not answer, or `etcdctl alarm list` shows a problem such as `NOSPACE`",
      },
    ],
    ['curl\n{"health":"true"}\ncode 0\netcd_server_is_learner 0\n', { kind: "healthy" }],
    ['curl\n{"health":"true"}\ncode 0\netcd_server_is_learner 1\n', { kind: "learner" }],
    ["curl\n\ncode 7\nk3s active\n", { kind: "absent" }],
    ["curl\n\ncode 7\n", { kind: "silent" }],
    ["wget\n\ncode 4\n", { kind: "silent" }],
    [
      "wget\nwget: can't connect to remote host (127.0.0.1): Connection refused\n\ncode 1\n",
      { kind: "silent" },
    ],
    [
      "curl\n\ncode 28\n",
      { kind: "unhealthy", what: "`http://127.0.0.1:2381/health` did not respond (curl exited 28)" },
    ],
    [
      "wget\nwget: server returned error: HTTP/1.1 503 Service Unavailable\n\ncode 1\n",
      { kind: "unhealthy", what: "`http://127.0.0.1:2381/health` did not respond (wget exited 1)" },
    ],
    [
      "etcdctl\nhttp://127.0.0.1:2379 is healthy: successfully committed proposal\n\ncode 0\n",
      { kind: "healthy" },
    ],
    ["etcdctl\ndial tcp 127.0.0.1:2379: connect: connection refused\n\ncode 1\n", { kind: "silent" }],
    [
      "etcdctl\ncontext deadline exceeded\n\ncode 1\n",
      {
        kind: "not-measured",
        why: "etcdctl could not query the client port, and the host has neither curl nor wget for the metrics port",
      },
    ],
    ["nothing\n", { kind: "not-measured", why: "curl, wget and etcdctl are all missing on the host" }],
    ["curl\n", { kind: "not-measured", why: "the host returned unexpected output" }],
    ["", { kind: "not-measured", why: "curl, wget and etcdctl are all missing on the host" }],
  ])("is parsed correctly: %j", (stdout, expected) => {
    expect(parseMember(stdout)).toEqual(expected);
  });
});

it("A member that times out under a running k3s is not taken as absent", () => {
  expect(parseMember("curl\ncode 28\nk3s active\n").kind).toBe("unhealthy");
});
