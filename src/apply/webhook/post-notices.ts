import type { IncomingMessage } from "node:http";
import type { Notice } from "./notice.js";
import { type RenderedNotices, renderNotices } from "./render-notices.js";
import { parseWebhook, type WebhookAddress } from "./webhook-address.js";

/** Why a post failed, in words without the address, and what the receiver answered. */
interface FailedPost {
  readonly why: string;
  readonly status?: number;
  /** The pause that the receiver asks for. */
  readonly retryAfterMs?: number;
}

/** The result of a request for the first `count` notices. */
export interface Posted {
  readonly count: number;
  readonly failed: FailedPost | null;
}

/** Where to post, and for how long to try. */
export interface PostOptions {
  readonly url: string;
  readonly fleet: string;
  readonly timeoutMs?: number;
  readonly signal?: AbortSignal;
}

const TIMEOUT_MS = 5000;
const LONGEST_PAUSE_MS = 3_600_000;

/** Posts the first notices, in at most one request. Follows no redirect, and always resolves. */
export async function postNotices(notices: readonly Notice[], options: PostOptions): Promise<Posted> {
  const address = parseWebhook(options.url);
  if (address === null) return { count: notices.length, failed: { why: "its URL is invalid" } };
  const rendered = renderNotices(address.format, options.fleet, notices);
  const failed = rendered.body === null ? null : await send(address, rendered, options).catch(describeError);
  return { count: rendered.count, failed };
}

/** `fetch` would go on connecting after an abort, and keep the process alive meanwhile. */
function send(
  { url, authorization, format }: WebhookAddress,
  { body, query = {} }: RenderedNotices,
  { timeoutMs = TIMEOUT_MS, signal }: PostOptions,
): Promise<FailedPost | null> {
  const target = new URL(url);
  for (const [name, value] of Object.entries(query))
    if (!target.searchParams.has(name)) target.searchParams.set(name, value);
  const headers = {
    "content-type": typeof body === "string" ? "text/plain; charset=utf-8" : "application/json",
    "user-agent": "pointsman",
    // A kept connection may not survive the change of the network.
    connection: "close",
    ...(authorization !== null && { authorization }),
  };
  // Loaded here, because TLS would slow down the start of every run.
  const client = process.getBuiltinModule(url.protocol === "https:" ? "node:https" : "node:http");
  return new Promise((resolve, reject) => {
    const request = client.request(target, { method: "POST", headers, signal });
    const end = (failed: FailedPost | null): void => {
      resolve(failed);
      request.destroy();
    };
    const timer = setTimeout(end, timeoutMs, { why: `no answer within ${timeoutMs / 1000} s` });
    request.on("response", (response) => end(describeResponse(response, format)));
    request.on("error", reject).on("close", () => {
      clearTimeout(timer);
      resolve({ why: "it closed the connection" });
    });
    request.end(typeof body === "string" ? body : JSON.stringify(body));
  });
}

/** The body is not read, because it may quote the URL. */
function describeResponse(
  { statusCode: status = 0, headers }: IncomingMessage,
  format: WebhookAddress["format"],
): FailedPost | null {
  if (status >= 200 && status < 300) return null;
  const hint =
    format === "json" && status === 400 ? " (does the URL need `slack+` or `alertmanager+` in front?)" : "";
  // Seconds or a date (RFC 9110, 10.2.3).
  const after = headers["retry-after"] ?? "";
  const pauseMs = /^\d+$/.test(after) ? Number(after) * 1000 : Date.parse(after) - Date.now();
  return {
    why: `HTTP status ${status}${hint}`,
    status,
    ...(pauseMs > 0 && { retryAfterMs: Math.min(pauseMs, LONGEST_PAUSE_MS) }),
  };
}

function describeError(error: unknown): FailedPost {
  const code = error instanceof Error && "code" in error ? ` (${String(error.code)})` : "";
  return { why: `it could not be reached${code}` };
}
