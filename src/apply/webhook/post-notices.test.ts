import { once } from "node:events";
import { createServer } from "node:http";
import type { AddressInfo } from "node:net";
import { describe, expect, it } from "vitest";
import type { Notice } from "./notice.js";
import { postNotices } from "./post-notices.js";
import { parseWebhook } from "./webhook-address.js";

const notice = (...lines: string[]): Notice => ({ json: {}, lines, severity: "warning", alerts: [] });

/** Posts once to a server at `HOST`, and returns what both sides saw. */
async function post(url: string, notices: readonly Notice[], retryAfter?: string) {
  const seen = { body: "", query: {} };
  const server = createServer(async (request, response) => {
    seen.body = Buffer.concat(await request.toArray()).toString();
    seen.query = Object.fromEntries(new URLSearchParams(request.url?.split("?")[1]));
    if (retryAfter !== undefined) response.writeHead(429, { "retry-after": retryAfter });
    response.end(request.url);
  });
  await once(server.listen(0, "127.0.0.1"), "listening");
  const host = `127.0.0.1:${(server.address() as AddressInfo).port}`;
  const posted = await postNotices(notices, {
    url: url.replace("HOST", host),
    fleet: "büro\n家",
    timeoutMs: 60_000,
  });
  server.close();
  return { ...posted, ...seen };
}

describe("A webhook's URL", () => {
  it.each([
    ["https://:a%@h/x/?y", "https://h/x/?y", `Basic ${btoa(":a%")}`],
    ["ntfy+https://:tk_1@h/topic/", "https://h/topic", "Bearer tk_1"],
    ["alertmanager+http://me:p%40@h:9093", "http://h:9093/api/v2/alerts", `Basic ${btoa("me:p@")}`],
    ["alertmanager+http://h/am/api/v2/alerts/", "http://h/am/api/v2/alerts", null],
  ])("%s leads to %s", (text, href, authorization) => {
    const address = parseWebhook(text);
    expect([address?.url.href, address?.authorization]).toEqual([href, authorization]);
  });

  it.each(["", "slack+", "teams+https://h/", "slack+ftp://h/", "ntfy+https://h/", "ntfy+https://h/a b"])(
    "%j is invalid",
    (text) => {
      expect(parseWebhook(text)).toBeNull();
    },
  );
});

describe("A post", () => {
  it("to Slack cannot mention anyone, forge a link or leave its code block", async () => {
    const { body } = await post("slack+http://HOST/", [notice("```\n<!channel> <a|b> &lt;")]);
    expect(JSON.parse(body)).toEqual({
      text: "```\nPointsman: büro 家\n''' &lt;!channel&gt; &lt;a|b&gt; &amp;lt;\n```",
    });
  });

  it.each(["&", "😀", "x"])(
    "of endless %s is cut between characters, to what Slack and ntfy take",
    async (character) => {
      const long = notice(...Array.from({ length: 50 }, () => character.repeat(5000)));
      const slack = await post("slack+http://HOST/", [long, long]);
      const ntfy = await post("ntfy+http://HOST/topic", [long, long]);
      expect([slack.count, ntfy.count]).toEqual([1, 1]);
      for (const text of [JSON.parse(slack.body).text, ntfy.body]) {
        expect(Buffer.byteLength(text)).toBeLessThan(4000);
        expect(text.match(/^(?:&amp;|&|😀|x)+\.\.\.$/gmu)).toHaveLength(5);
      }
    },
  );

  it("to ntfy joins notices under their highest priority, unless the URL sets one", async () => {
    const notices: Notice[] = [notice("a"), { ...notice("<b>"), severity: "critical" }];
    expect(await post("ntfy+http://HOST/topic", notices)).toEqual({
      count: 2,
      failed: null,
      body: "a\n<b>",
      query: { title: "Pointsman: büro 家", priority: "5" },
    });
    expect((await post("ntfy+http://HOST/topic?priority=1", notices)).query).toMatchObject({ priority: "1" });
  });

  it.each(["", "slack+", "ntfy+", "alertmanager+"])(
    "is not made if there is nothing for %j",
    async (prefix) => {
      const posted = await post(`${prefix}http://HOST/topic`, [{ ...notice(), json: null }], "1");
      expect(posted).toMatchObject({ count: 1, failed: null });
    },
  );

  it.each([
    ["30", 30_000],
    ["Fri, 01 Jan 2500 00:00:00 GMT", 3_600_000],
    ["0", undefined],
    ["soon", undefined],
  ])("reads Retry-After: %s, and does not repeat the answer", async (header, retryAfterMs) => {
    const { failed } = await post("slack+http://HOST/s3cret", [notice("a")], header);
    expect(failed).toEqual({ why: "HTTP status 429", status: 429, retryAfterMs });
  });
});
