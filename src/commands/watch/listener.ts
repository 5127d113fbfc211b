import type { IncomingMessage, Server, ServerResponse } from "node:http";
import type { Socket } from "node:net";
import { cached, err, type Failure, memoized, ok, type Result } from "#model/index.js";
import { metricsOf, renderMetrics, type WatchView } from "#monitor/watch/index.js";
import { buildWatchPage, renderHtml } from "#output/report-page/index.js";
import { say } from "./messages.js";

/** Where metrics and the page are served; port 0 takes a free one. */
export interface ListenAddress {
  readonly host: string;
  readonly port: number;
}

/** A server that listens. */
export interface WatchListener {
  /** That of the page. */
  readonly url: string;
  readonly close: () => Promise<void>;
}

const TYPES = {
  openmetrics: "application/openmetrics-text; version=1.0.0; charset=utf-8",
  prometheus: "text/plain; version=0.0.4; charset=utf-8",
  page: "text/html; charset=utf-8",
} as const;

type Format = keyof typeof TYPES;

const MOST_CONNECTIONS = 256;
const REQUEST_MS = 10_000;
const LONGEST_REFRESH_MS = 5000;

/** All clients of a round share one copy, so that they cost neither time nor memory. */
const bodiesOf = memoized((_view: WatchView) => new Map<Format, Buffer>());

/** Serves only `GET /metrics` and `GET /`, so it cannot be used to change a watch. A request contacts no host. */
export function openListener(
  { host, port }: ListenAddress,
  viewNow: () => WatchView | null,
): Promise<Result<WatchListener, Failure>> {
  // Loaded here, because no other command needs it.
  const { createServer } = process.getBuiltinModule("node:http");
  const server = createServer(
    { requestTimeout: REQUEST_MS, headersTimeout: REQUEST_MS },
    (request, response) => answer(request, response, viewNow()),
  );
  limitConnections(server);
  const close = (): Promise<void> =>
    new Promise((resolve) => {
      server.close(() => resolve());
      server.closeAllConnections();
    });
  const name = host.includes(":") ? `[${host}]` : host;
  return new Promise((resolve) => {
    server.on("error", (error) => resolve(err(say.notListening(`${name}:${port}`, error))));
    server.listen(port, host, () => {
      const bound = server.address();
      resolve(ok({ url: `http://${name}:${typeof bound === "object" ? bound?.port : port}/`, close }));
    });
  });
}

/** A new connection replaces the one that has gone longest without a request. Refusing it would let slow clients lock out a scraper. */
function limitConnections(server: Server): void {
  const sockets = new Set<Socket>();
  server.on("connection", (socket) => {
    sockets.add(socket.on("close", () => sockets.delete(socket)));
    const [oldest] = sockets;
    if (oldest !== undefined && sockets.size > MOST_CONNECTIONS) sockets.delete(oldest.destroy());
  });
  server.on("request", ({ socket }) => {
    if (sockets.delete(socket)) sockets.add(socket);
  });
}

function answer(request: IncomingMessage, response: ServerResponse, view: WatchView | null): void {
  const send = (status: number, body: string | Buffer, type = "text/plain; charset=utf-8"): void => {
    response
      .writeHead(status, { "content-type": type, allow: "GET, HEAD", "cache-control": "no-store" })
      .end(body);
  };
  const format = formatOf(request);
  const refreshMs = Math.min(view?.intervalMs ?? LONGEST_REFRESH_MS, LONGEST_REFRESH_MS);
  // Without a URL, Chromium stops reloading once a link within the page was followed.
  if (format === "page") response.setHeader("refresh", `${Math.ceil(refreshMs / 1000)}; url=./`);
  if (format === null) send(404, "The metrics are at /metrics, and the report is at /.\n");
  else if (request.method !== "GET" && request.method !== "HEAD") send(405, "This server is read-only.\n");
  else if (view === null) send(503, "The first round has not finished yet.\n");
  else send(200, bodyOf(view, format), TYPES[format]);
}

function formatOf({ url = "", headers }: IncomingMessage): Format | null {
  const [path] = url.split("?");
  if (path !== "/metrics") return path === "/" ? "page" : null;
  return headers.accept?.includes("application/openmetrics-text") === true ? "openmetrics" : "prometheus";
}

function bodyOf(view: WatchView, format: Format): Buffer {
  const bodies = bodiesOf(view);
  return cached(bodies, format, () =>
    Buffer.from(
      format === "page" ? renderHtml(buildWatchPage(view)) : renderMetrics(metricsOf(view), format),
    ),
  );
}
