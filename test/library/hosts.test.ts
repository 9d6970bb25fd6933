/** `from()` of the packed package, in the places where programs run. */
import { spawn } from "node:child_process";
import { once } from "node:events";
import { existsSync, mkdirSync, mkdtempSync, rmSync, writeFileSync } from "node:fs";
import { tmpdir } from "node:os";
import { dirname, join } from "node:path";
import { afterAll, beforeAll, expect, it, onTestFinished } from "vitest";
import { freePort } from "../../scripts/free-ports.js";
import { install, type } from "../npm.js";
import { notTested } from "../oracles.js";
import { root } from "../released/built-release.js";
import { isSample } from "../sweeps.js";
import { itEach } from "../tags.js";

const dir = mkdtempSync(join(tmpdir(), "fanfold-hosts-"));
/** `bare` has no `node_modules`. */
const [app, bare] = [join(dir, "app"), join(dir, "bare")];
const bun = join(process.env["FANFOLD_RUNTIMES"] ?? "/none", "bun/bin/bun");
if (!existsSync(bun)) notTested("Bun, since FANFOLD_RUNTIMES does not have it");

const names = "{ count, from, range, saveAll, sum }";
// It uses a closure, the kernels, a glob, the formats that are loaded late, and a sort that spills.
const ask = `async function ask() {
  const seen = new Set();
  const sales = from(range(30000)).map((n) => ({ id: n % 29000, shop: n % 2, note: "x".repeat(200) }));
  const shops = from([{ shop: 0, town: "Ulm" }, { shop: 1, town: "Graz" }]);
  await saveAll({ "data/sales.parquet": sales, "data/shops.csv.zst": shops }, { force: true });
  const first = from("data/*.parquet").filter((sale) => !seen.has(sale.id) && seen.add(sale.id)).orderBy("-id");
  const towns = first.joinOn(from("data/shops.csv.zst"), "shop").groupBy("town", { n: count(), ids: sum("id") });
  return JSON.stringify(await towns.orderBy("town").toArray({ memoryBytes: 2 ** 23 }));
}`;
const answer = JSON.stringify([
  { town: "Graz", n: 14_500, ids: 14_500 ** 2 },
  { town: "Ulm", n: 14_500, ids: 14_500 * 14_499 },
]);
const [imports, requires] = [
  `import ${names} from "fanfold";\n${ask}\n`,
  `const ${names} = require("fanfold");\n${ask}\n`,
];

/** Node's errors and the results of `structuredClone` come from outside Jest's realm. */
const jestTests = `test("asks", async () => expect(await ask()).toBe(${JSON.stringify(answer)}));
test("takes and gives objects of the test's realm", async () => {
  const rows = [2, 1].map((n) => ({ at: new Date(n), of: { n } }));
  await from(structuredClone(rows)).orderBy("at").save("times.parquet", { force: true });
  expect(await from("times.parquet").toArray()).toStrictEqual(rows.reverse());
  await expect(from("absent.csv").toArray()).rejects.toMatchObject({ code: "INPUT_NOT_FOUND" });
});`;

beforeAll(() => {
  const files = {
    "package.json": "{}",
    "main.mjs": `${imports}ask().then(console.log);`,
    "main.ts": `${imports}ask().then(console.log);`,
    "main.cjs": `${requires}ask().then(console.log);`,
    "main.test.mjs": `${imports}test("asks", async () => expect(await ask()).toBe(${JSON.stringify(answer)}), 200000);`,
    "__tests__/jest.cjs": requires + jestTests,
    "__tests__/jest.mjs": imports + jestTests,
    "app/towns/route.js": `${imports}export const GET = async () => new Response(await ask());`,
  };
  for (const [name, text] of Object.entries(files)) {
    mkdirSync(dirname(join(app, name)), { recursive: true });
    writeFileSync(join(app, name), text);
  }
  mkdirSync(bare);
  install(`npm pack --ignore-scripts --pack-destination ${dir}`, root);
  install(`npm install --omit=peer ${dir}/*.tgz tsx@4 jest@29`, app);
});
afterAll(() => rmSync(dir, { recursive: true, force: true }));

itEach(
  [
    "node main.mjs",
    "node main.cjs",
    "node_modules/.bin/tsx main.ts",
    ...(existsSync(bun) ? [`${bun} main.ts`] : []),
  ],
  (command) => command.startsWith("node_modules/.bin/tsx "),
)("prints only its answer with %s", (command) => {
  expect(type(`${command} 2>&1`, app)).toBe(`${answer}\n`);
});

it("runs in Vitest, with the same library as a package that Node loads", { tags: "breadth" }, () => {
  const files = { "package.json": '{ "main": "main.mjs" }', "main.mjs": 'export { from } from "fanfold";' };
  mkdirSync(join(app, "node_modules/shop"));
  for (const [name, text] of Object.entries(files)) writeFileSync(join(app, "node_modules/shop", name), text);
  writeFileSync(
    join(app, "shop.test.mjs"),
    'import { from } from "fanfold"; import * as shop from "shop"; test("is one", () => expect(shop.from).toBe(from));',
  );
  expect(type(`NO_COLOR=1 ${root}node_modules/.bin/vitest run --globals`, app)).toMatch(/Tests +2 passed/);
});

it.skipIf(isSample)("runs from the files that Vercel's tracer finds", () => {
  install("npm install --omit=peer @vercel/nft@0", app);
  type("rm -rf dist; node_modules/.bin/nft build main.mjs; mv dist ../traced", app);
  expect(type("node main.mjs 2>&1", join(dir, "traced"))).toBe(`${answer}\n`);
});

itEach(
  [
    ["cjs", ""],
    ["mjs", "--experimental-vm-modules"],
  ],
  (ending) => ending === "mjs",
)("runs in Jest, in a .%s file", (ending, flag) => {
  const command = `node ${flag} node_modules/.bin/jest --testTimeout 200000 --testMatch '**/jest.${ending}' 2>&1`;
  expect(type(`rm -rf data; NO_COLOR=1 ${command}`, app)).toMatch(/Tests: +2 passed, 2 total/);
});

it("runs in the REPL, which shows a chain as its steps", async () => {
  const repl = spawn(process.execPath, ["-i"], { cwd: app });
  let printed = "";
  repl.stdout.on("data", (chunk) => {
    printed += chunk;
  });
  repl.stdin.write(
    `${requires}from("a.csv").limit(5)\nask().then(console.log, console.log).then(() => process.exit())\n`,
  );
  await once(repl, "close");
  expect(printed).toContain('from("a.csv")\n  .limit(5)');
  expect(printed).toContain(answer);
});

itEach(
  [
    ["esm", "a.mjs"],
    ["cjs --minify", "a.cjs"],
  ],
  (format) => format !== "esm",
)("runs in a bundle of esbuild --format=%s, without node_modules", (format, name) => {
  expect(
    type(
      `node_modules/.bin/esbuild main.mjs --bundle --platform=node --format=${format} --outfile=${bare}/${name} --log-level=warning 2>&1`,
      app,
    ),
  ).toBe("");
  expect(type(`node ${name} 2>&1`, bare)).toBe(`${answer}\n`);
});

it.skipIf(isSample).each(["--turbopack", "--webpack"])(
  "answers in a Next.js route that is built with %s",
  async (bundler) => {
    install("npm install --omit=peer next@16 react@19 react-dom@19", app);
    type(`rm -f main.ts; NEXT_TELEMETRY_DISABLED=1 node_modules/.bin/next build ${bundler}`, app);
    const port = await freePort();
    const env = { ...process.env, NEXT_TELEMETRY_DISABLED: "1", NODE_ENV: "production" };
    const server = spawn("node_modules/.bin/next", ["start", "-H", "127.0.0.1", "-p", `${port}`], {
      cwd: app,
      env,
      stdio: ["ignore", "pipe", "inherit"],
    });
    onTestFinished(() => void server.kill());
    for await (const text of server.stdout.iterator({ destroyOnReturn: false }))
      if (/Ready/.test(text)) break;
    expect(await (await fetch(`http://127.0.0.1:${port}/towns`)).text()).toBe(answer);
  },
);
