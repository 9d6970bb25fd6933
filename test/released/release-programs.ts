/** Finds the programs that a release has given its users: the samples and guides of its manual, its examples and its templates. */
import { existsSync, readdirSync, readFileSync } from "node:fs";
import { join } from "node:path";
import { publicNames } from "../../scripts/api-reference/public-names.js";
import { docstringSamples } from "../docs/docstring-samples.js";
import { blocksOf } from "../docs/guide-reader.js";
import { inputs, sources } from "../docs/sample-inputs.js";
import type { Program, Step } from "./compared-run.js";
import { tsc } from "./user-project.js";

export function programsOf(release: string): Program[] {
  return [...samplesOf(release), ...guidesOf(release), ...examplesOf(release), ...templatesOf(release)];
}

const report = (words: string): Step => ({
  run: `fanfold run ${words} --workers 1 --reducers 2 --json`,
  prints: "report",
});
const book = "the cat and the hat\nand a dog\n";

function samplesOf(release: string): Program[] {
  const pages = [
    "../README.md",
    ...readdirSync(join(release, "docs")).filter((name) => name.endsWith(".md")),
  ];
  const samples = pages.flatMap((page) =>
    blocksOf(readFileSync(join(release, "docs", page), "utf8")).map((block) => ({ ...block, page })),
  );
  const jobs = samples.filter(({ language }) => language === "ts job");
  const nameOf = (text: string): string => /name: "([^"]+)"/.exec(text)?.[1] ?? "";
  const wordCount = jobs.find(({ text }) => nameOf(text) === "word-count")!.text;
  // The others need a cluster or a database.
  const scripts = samples.filter(
    ({ language, page }) => /^ts (program|check)$/.test(language) && !/bringing|schedules|sharing/.test(page),
  );
  const docstrings = docstringSamples(publicNames(join(release, "packages")));
  const named = (prefix: string, texts: readonly string[]) =>
    Object.fromEntries(texts.map((text, n) => [`${prefix}-${n}.ts`, text]));
  const compiled: Program = {
    name: "the manual's programs and docstrings",
    files: {
      ...named(
        "job",
        jobs.map(({ text }) => text),
      ),
      ...named(
        "script",
        scripts.map(({ text }) => text),
      ),
      ...named("docstring", docstrings),
      "docstrings.mjs": docstrings.map((_, n) => `await import("./docstring-${n}.js");`).join("\n"),
      "word-count.ts": wordCount,
      "books/book.txt": "a b\na\n",
      "input/book.txt": "a b\na\n",
    },
    steps: [
      { run: `${tsc} *.ts` },
      { run: "node docstrings.mjs" },
      ...scripts.map(
        ({ language }, n): Step => ({
          run: `rm -rf counts totals; node script-${n}.js`,
          ...(language === "ts program" ? { prints: "rows" } : {}),
        }),
      ),
    ],
  };
  const runnable = jobs.filter(({ text }) => nameOf(text) in inputs || sources.has(nameOf(text)));
  return [
    compiled,
    ...runnable.map(({ page, text }, n) => ({
      ...sampleJob(page, nameOf(text), text),
      isBreadth: runnable[n - 1]?.page === page,
    })),
  ];
}

function sampleJob(page: string, name: string, text: string): Program {
  const given = inputs[name] ?? {};
  const isOne = typeof given === "string" || Buffer.isBuffer(given);
  const words = isOne ? ["input"] : Object.keys(given).map((input) => `--input ${input}=${input}`);
  if (name === "label-reviews") words.push("--set url=data:,good");
  return {
    name: `the job ${name} of ${page}`,
    files: { ...(isOne ? { input: given } : given), "job.ts": text },
    steps: [report(`job.ts ${words.join(" ")} --out out`)],
  };
}

/** Leaves out the guides that need a second terminal, a database or Spark. */
function guidesOf(release: string): Program[] {
  return readdirSync(join(release, "docs/guides")).flatMap((name) => {
    const page = readFileSync(join(release, "docs/guides", name), "utf8").replaceAll("1000000", "10000");
    if (/Leave it running\.|pgvector|spark-submit/.test(page)) return [];
    const steps = blocksOf(page).flatMap(({ language, text, file }, index, blocks): Step[] => {
      if (file !== undefined) return [{ run: `cat > ${file} <<'END OF FILE'\n${text}END OF FILE` }];
      if (language !== "sh") return [];
      return [blocks[index + 1]?.language === "text" ? { run: text, prints: "rows" } : { run: text }];
    });
    return [{ name: `the guide ${name}`, steps, isBreadth: name !== "join-and-aggregate.md" }];
  });
}

const exampleFiles = {
  "book.txt": book,
  "access.jsonl":
    '{"time":"1","path":"/","status":200,"bytes":7}\n{"time":"2","path":"/a","status":503,"bytes":0}\n',
  "readings.csv": "station,time,degrees\na,2,5.5\na,1,3\nb,1,0\nb,2,9\n",
  "sales.csv": "shop,day,price\na,2026-01-02,2.5\nb,2026-01-02,4\na,2026-01-03,1\n",
  "orders/day=2026-01-02/a.csv": "shop,amount\na,2.5\nb,4\na,1\n",
  "orders.jsonl": '{"order":1,"customer":1,"amount":2.5}\n{"order":2,"customer":3,"amount":1}\n',
  "customers.csv": "id,name,country\n1,Ada,uk\n2,Kurt,at\n",
};

/** The arguments of the examples that need no service. All examples are compiled. */
const exampleRuns: Readonly<Record<string, string>> = {
  "word-count/word-count": "book.txt",
  "inverted-index/inverted-index": "book.txt",
  "distributed-sort/distributed-sort": "book.txt",
  "log-analysis/log-analysis": "access.jsonl",
  "secondary-sort/secondary-sort": "readings.csv",
  "pipelines/tf-idf": "book.txt",
  "pipelines/top-words": "book.txt",
  "pipelines/k-means": "pipelines/data/ruspini.csv",
  "pipelines/linear-regression": "pipelines/data/norris.csv",
  "pipelines/shop-figures": "sales.csv",
  "pipelines/nightly-sales": "orders --mode replace-partitions",
  "pipelines/orders-with-customers": "--input orders=orders.jsonl --input customers=customers.csv",
  "graphs/pagerank": "graphs/data/pr/directed-input --set rounds=3",
  "graphs/breadth-first-search": "graphs/data/bfs/directed-input",
  "graphs/connected-components": "graphs/data/wcc/directed-input",
  "graphs/shortest-paths": "graphs/data/sssp/directed-input.e",
};

function examplesOf(release: string): Program[] {
  const copy = { run: `tar -c -C '${release}/examples' --exclude node_modules . | tar -x` };
  return [
    { name: "the types of the examples", steps: [copy, { run: `${tsc} --noEmit */*.ts` }] },
    ...Object.entries(exampleRuns).map(([name, words]) => ({
      name: `the example ${name}`,
      isBreadth: !/secondary-sort|nightly-sales|pagerank/.test(name),
      files: exampleFiles,
      steps: [copy, report(`${name}.ts ${words} --out out`)],
    })),
  ];
}

function templatesOf(release: string): Program[] {
  return ["word-count", "tables", "api-calls", "chain"]
    .filter((name) => name !== "chain" || existsSync(join(release, "packages/cli/templates/chain")))
    .map((name) => ({
      name: `a project from the template ${name}`,
      isBreadth: name !== "api-calls",
      steps: [
        { run: `node '${release}/packages/cli/bin/fanfold.js' init made --template ${name}` },
        { run: `cd made; ${tsc} *.ts; node --test *.test.js` },
        {
          run: `cd made; sh -c "$(node -p 'require("./package.json").scripts.start') --json"`,
          prints: "report",
        },
      ],
    }));
}
