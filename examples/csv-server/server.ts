/** Imports and exports a price list as CSV, in bounded memory. */
import { existsSync } from "node:fs";
import { createServer, type IncomingMessage, type Server, type ServerResponse } from "node:http";
import { csv, FanfoldError, from, isMain, jsonLines } from "fanfold";

const fields = { product: "string", price: "number" } as const;
/** The codes of errors that an upload can cause. Others, such as a full disk, are the server's. */
const badUpload = /^(?:INPUT_|RECORD_|SKIP_LIMIT_|CHECK_)/;

export function priceServer(file: string): Server {
  return createServer((request, response) => {
    if (request.url !== "/prices") answer(response, 404, { error: "Use /prices." });
    else if (request.method === "PUT") void importPrices(request, response, file);
    else if (request.method === "GET") void exportPrices(response, file);
    else answer(response, 405, { error: "Use GET or PUT." });
  });
}

async function importPrices(request: IncomingMessage, response: ServerResponse, file: string): Promise<void> {
  const bad: { line: number | undefined; error: string }[] = [];
  try {
    // The file is replaced only if the upload arrives whole.
    const { rows } = await from(request, csv({ fields }))
      .map((row) => {
        if (row.price < 0) throw new RangeError("the price is negative");
        return row;
      })
      .check("has prices", { rows: { min: 1 } })
      .save(file, {
        force: true,
        skipBadRecords: 1_000,
        onSkipped: ({ line, error }) => bad.push({ line, error: error.message }),
      });
    answer(response, 200, { rows, bad });
  } catch (error) {
    console.error(`import: ${error}`);
    if (error instanceof FanfoldError && badUpload.test(error.code))
      answer(response, 400, { error: error.message, bad });
    else answer(response, 500, { error: "The import failed." });
  }
}

async function exportPrices(response: ServerResponse, file: string): Promise<void> {
  if (!existsSync(file)) return answer(response, 404, { error: "Nothing has been imported." });
  response.setHeader("content-type", "text/csv; charset=utf-8");
  try {
    await from(file, jsonLines({ fields })).save(response, csv());
  } catch (error) {
    // The response is already destroyed, so the client sees that its download is incomplete.
    console.error(`export: ${error}`);
  }
}

function answer(response: ServerResponse, status: number, body: object): void {
  response.writeHead(status, { "content-type": "application/json" }).end(`${JSON.stringify(body)}\n`);
}

if (isMain(import.meta)) priceServer("prices.jsonl").listen(8080, "127.0.0.1");
