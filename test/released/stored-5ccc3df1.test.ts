/** The keys, positions and periods that 5ccc3df1 stored, under today's build: see `README.md` beside this file. */
import { storedRecord } from "./stored-record.js";

storedRecord("5ccc3df1", { ports: [17191, 17192, 17193] });
