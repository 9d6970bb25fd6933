/** Follows the guide to a search index, with the real model and pgvector. */
import { existsSync, mkdirSync, readFileSync, realpathSync, symlinkSync } from "node:fs";
import { join } from "node:path";
import { expect, it, onTestFinished } from "vitest";
import { notTested } from "../oracles.js";
import { PostgresServer, pgvectorPrograms } from "../postgres/postgres-server.js";
import { GuideReader } from "./guide-reader.js";

const programs = pgvectorPrograms();
const library = join(process.env["FANFOLD_MODELS"] ?? "", "node_modules/@huggingface");
if (!existsSync(library)) notTested("the search guide, whose model is not installed in FANFOLD_MODELS");

it.runIf(programs !== undefined && existsSync(library))(
  "follows additions, edits and deletions with the code of the example, and rewrites no other row",
  { tags: "breadth", timeout: 180_000 },
  async () => {
    const server = await PostgresServer.start({ fsync: "off" }, {}, programs);
    onTestFinished(() => server.remove());
    const guide = new GuideReader("search-index.md", {
      replace: { "npm install": "# npm install" },
      env: { DATABASE_URL: server.url },
    });
    mkdirSync(join(guide.dir, "node_modules"));
    symlinkSync(library, join(guide.dir, "node_modules/@huggingface"));
    symlinkSync(
      realpathSync(new URL("../../packages/postgres/node_modules/pg", import.meta.url)),
      join(guide.dir, "node_modules/pg"),
    );
    // `xmin` changes whenever a row is written.
    const stored = () =>
      server.query<{ text: string }>("SELECT text, xmin::text FROM chunks ORDER BY doc, n");
    const paragraphs = (...names: string[]) =>
      names.flatMap((name) => guide.read(`documents/${name}.md`).trim().split("\n\n"));

    await guide.follow("4. Add, edit and delete documents");
    const first = await stored();
    expect(first.map(({ text }) => text)).toEqual(paragraphs("returns", "sale", "shipping"));
    await guide.follow("5. Make a mistake");
    const second = await stored();
    expect(second.map(({ text }) => text)).toEqual(paragraphs("account", "returns", "shipping"));
    expect(second.slice(-3)).toEqual(first.slice(-3));
    await guide.follow();
    expect(await stored()).toEqual(second);
    for (const name of ["model.mjs", "index-documents.mjs", "search.mjs"])
      expect(guide.read(name)).toBe(
        readFileSync(new URL(`../../examples/search-index/${name}`, import.meta.url), "utf8"),
      );
  },
);
