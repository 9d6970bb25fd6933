import pg from "pg";
import { openModel } from "./model.mjs";

const embed = await openModel();
const [question] = await embed([process.argv[2]]);

const pool = new pg.Pool({ connectionString: process.env.DATABASE_URL });
const { rows } = await pool.query("SELECT text FROM chunks ORDER BY embedding <=> $1 LIMIT 1", [
  JSON.stringify([...question]),
]);
for (const { text } of rows) console.log(text);
await pool.end();
