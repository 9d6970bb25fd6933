"""The other side of `pnpm bench features`: makes inputs, times DuckDB and the formats' libraries, and digests answers.

Answers each line of JSON, [verb, folder, feature, URL of the Iceberg catalog], with one line. The folder's name is the number of rows.
"""
import contextlib, io, json, os, pathlib, runpy, shutil, subprocess, sys, tarfile, time, zipfile

os.environ["TOKIO_WORKER_THREADS"] = os.environ["PYICEBERG_MAX_WORKERS"] = "1"
# pyarrow would import pandas during the first timed work.
import deltalake, duckdb, fastavro, openpyxl, pandas, pyarrow as pa, pyarrow.dataset, pyarrow.feather
from pyiceberg.catalog.rest import RestCatalog

try:
    from python_calamine import CalamineWorkbook
except ImportError:
    CalamineWorkbook = None

pa.set_cpu_count(1)
pa.set_io_thread_count(1)
DIGESTER = str(pathlib.Path(__file__).with_name("parquet_digest.py"))
SALES = """SELECT n::INT AS id, 'shop' || n * 37 % 100 AS shop, 'kind' || hash(n, 1) % 5 AS kind, (hash(n, 2) % ({size} // 10))::INT AS customer,
    (1 + hash(n, 3) % 10000)::INT AS cents, greatest(1, (hash(n, 4) % 10)::INT - 4) AS items, hash(n, 5) % 1000000 / 100 AS price,
    CASE WHEN hash(n, 6) % 4 = 0 THEN (n % 30)::INT END AS rebate, TIMESTAMP '2026-01-01' + to_seconds(n * 7919 % {size}) AS sold,
    'order of item' || hash(n, 7) % 5000 || ' by buyer' || hash(n, 8) % 20000 AS note FROM range({size}) AS numbers(n)"""
AS_FILES = "SELECT id || '.txt' AS path, note AS text FROM generated"
# The format and the rows of each input. Any other is the sales, in the format of its name.
INPUTS = {
    "sales": ("parquet", "FROM generated"),
    "changes": ("parquet", "SELECT * REPLACE ((id * 2)::INT AS id, cents + 1 AS cents) FROM generated WHERE id % 5 = 0"),
    "nothing": ("parquet", "FROM generated LIMIT 0"),
    "customers": ("parquet", "SELECT (id * 2)::INT AS customer, 'town' || cents AS town FROM generated WHERE id < {size} // 15"),
    "rates": ("parquet", "SELECT shop, sold, price AS rate FROM generated WHERE id % 11 = 0"),
    "wide": ("parquet", f"SELECT id, {', '.join(f"'a description, number ' || id * {n} % 5003 AS text{n}" for n in range(1, 21))} FROM generated"),
    "nested": ("parquet", "SELECT id, {{customer: customer, address: {{town: shop, street: note}}}} AS buyer, {{cents: cents, items: items, sold: sold}} AS payment, [kind, shop] AS tags FROM generated"),
    "text": ("text", "SELECT note AS line FROM generated"),
    "tsv": ("tsv", "SELECT id, shop, note FROM generated"),
    "fixed": ("fixed", "SELECT rpad(shop, 10, ' ') || rpad(note, 40, ' ') AS line FROM generated"),
    **{name: (name, AS_FILES) for name in ["files", "tar", "zip"]},
}


def parts(folder):
    return sorted(str(file) for file in pathlib.Path(folder).rglob("[!_.]*") if file.is_file() and "/_" not in str(file) and "/." not in str(file))


def copy_to(name, options=""):
    return lambda query, folder: db.execute(f"COPY ({query}) TO '{folder}/{name}' {options}")


def from_rows(header, rows):
    return pa.table(dict(zip(header, map(list, zip(*rows)))))


def read_avro(folder):
    with open(parts(folder)[0], "rb") as file:
        return pa.Table.from_pylist(list(fastavro.reader(file)))


def write_avro(query, folder):
    rows = db.sql(query)
    kinds = {"integer": "int", "double": "double", "varchar": "string", "timestamp": {"type": "long", "logicalType": "timestamp-millis"}}
    fields = [{"name": name, "type": ["null", kinds[kind.id]] if name == "rebate" else kinds[kind.id]} for name, kind in zip(rows.columns, rows.types)]
    with open(f"{folder}/part-0.avro", "wb") as file:
        fastavro.writer(file, {"type": "record", "name": "sale", "fields": fields}, rows.project("* REPLACE (epoch_ms(sold) AS sold)").to_arrow_table().to_pylist())


def read_xlsx(folder):
    def cells(path):
        if CalamineWorkbook is None:
            return list(openpyxl.load_workbook(path, read_only=True).active.values)
        # Calamine gives "" for an empty cell, and a date for midnight.
        fixed = lambda cell: None if cell == "" else pandas.Timestamp(cell) if type(cell).__name__ == "date" else cell
        return [list(map(fixed, row)) for row in CalamineWorkbook.from_path(path).get_sheet_by_index(0, load_merged_cells=False).to_python()]

    sheets = [cells(path) for path in parts(folder)]
    return from_rows(sheets[0][0], [row for sheet in sheets for row in sheet[1:]])


def write_xlsx(query, folder):
    rows = db.sql(query)
    book = openpyxl.Workbook(write_only=True)
    sheet = book.create_sheet()
    for row in [rows.columns, *rows.fetchall()]:
        sheet.append(row)
    book.save(f"{folder}/part-0.xlsx")


def read_fixed(folder):
    data = b"".join(pathlib.Path(path).read_bytes() for path in parts(folder))
    return pa.table({"line": pa.FixedSizeBinaryArray.from_buffers(pa.binary(50), len(data) // 50, [None, pa.py_buffer(data)]).cast("binary").cast("string")})


def write_files(query, folder):
    for path, text in db.sql(query).fetchall():
        pathlib.Path(folder, path).write_text(text)


def read_tar(folder):
    return from_rows(["path", "text"], [(member.name, tar.extractfile(member).read().decode()) for tar in map(tarfile.open, parts(folder)) for member in tar])


def write_tar(query, folder):
    with tarfile.open(f"{folder}/part-0.tar", "w") as tar:
        for path, text in db.sql(query).fetchall():
            member = tarfile.TarInfo(path)
            member.size = len(text)
            tar.addfile(member, io.BytesIO(text.encode()))


def read_zip(folder):
    with zipfile.ZipFile(parts(folder)[0]) as archive:
        return from_rows(["path", "text"], [(name, archive.read(name).decode()) for name in archive.namelist()])


def write_zip(query, folder):
    with zipfile.ZipFile(f"{folder}/part-0.zip", "w", zipfile.ZIP_DEFLATED) as archive:
        for path, text in db.sql(query).fetchall():
            archive.writestr(path, text)


def table_of(folder):
    return "fanfold_features." + ("result" if folder == "out/rows" else f"{folder}_{size}")


def catalog():
    return RestCatalog("bench", uri=catalog_url)


def write_iceberg(query, folder):
    table = db.sql(query).to_arrow_table()
    catalog().create_table(table_of(folder), table.schema).append(table)


def psql(*commands):
    words = [word for command in commands for word in ["-c", command]]
    subprocess.run(["psql", "-Xq", "-v", "ON_ERROR_STOP=1", "-c", "SET client_min_messages = error", *words, os.environ["DATABASE_URL"]], check=True, stdout=sys.stderr)


def read_postgres(folder):
    psql(f"\\copy {table_of(folder)} TO 'postgres.csv' CSV HEADER")
    return "FROM 'postgres.csv'"


def write_postgres(query, folder):
    rows = db.sql(query)
    rows.write_csv("postgres.csv")
    columns = ", ".join(f"{name} {'float8' if kind.id == 'double' else kind}" for name, kind in zip(rows.columns, rows.types))
    table = table_of(folder)
    psql(f"DROP TABLE IF EXISTS {table}", f"CREATE TABLE {table} ({columns}, PRIMARY KEY (id))", f"\\copy {table} FROM 'postgres.csv' CSV HEADER", f"ANALYZE {table}")


read_csv = lambda folder: f"FROM read_csv({parts(folder)})"
read_json = lambda folder: f"FROM read_json({parts(folder)})"
read_parquet = lambda folder: f"FROM read_parquet({parts(folder)})"
read_tabs = lambda columns: lambda folder: f"FROM read_csv({parts(folder)}, columns = {columns}, header = false, sep = '\t', auto_detect = false)"
TABS = "(FORMAT csv, HEADER false, DELIMITER '\t')"
# The library, the reader and the writer of each format. A reader returns a query or Arrow data, and a writer takes a query.
FORMATS = {
    "parquet": ("DuckDB", read_parquet, copy_to("part-0.parquet")),
    "folders": ("DuckDB", read_parquet, copy_to("", "(FORMAT parquet, PARTITION_BY kind)")),
    "csv": ("DuckDB", read_csv, copy_to("part-0.csv")),
    "gzip": ("DuckDB", read_csv, copy_to("part-0.csv.gz")),
    "jsonl": ("DuckDB", read_json, copy_to("part-0.jsonl")),
    "array": ("DuckDB", read_json, copy_to("part-0.jsonl")),
    "batches": ("DuckDB", lambda _: read_json("batches"), None),
    "zstd": ("DuckDB", read_json, copy_to("part-0.jsonl.zst", "(FORMAT json)")),
    "text": ("DuckDB", read_tabs({"line": "VARCHAR"}), copy_to("part-0.txt", TABS)),
    "tsv": ("DuckDB", read_tabs({"id": "INT", "shop": "VARCHAR", "note": "VARCHAR"}), copy_to("part-0.tsv", TABS)),
    "arrow": ("pyarrow", lambda folder: pa.concat_tables(map(pa.feather.read_table, parts(folder))), lambda query, folder: pa.feather.write_feather(db.sql(query).to_arrow_table(), f"{folder}/part-0.arrow", "uncompressed")),
    "avro": ("fastavro", read_avro, write_avro),
    "xlsx": ("openpyxl", read_xlsx, write_xlsx),
    "fixed": ("pyarrow", read_fixed, lambda query, folder: pathlib.Path(folder, "part-0.bin").write_text("".join(db.sql(query).to_arrow_table()["line"].to_pylist()))),
    "files": ("DuckDB, pathlib", lambda folder: f"SELECT parse_filename(filename) AS path, content AS text FROM read_text('{folder}/*.txt')", write_files),
    "tar": ("tarfile", read_tar, write_tar),
    "zip": ("zipfile", read_zip, write_zip),
    "delta": ("deltalake", lambda folder: deltalake.DeltaTable(folder).to_pyarrow_dataset(), lambda query, folder: deltalake.write_deltalake(folder, db.sql(query).to_arrow_table())),
    "iceberg": ("pyiceberg", lambda folder: catalog().load_table(table_of(folder)).scan().to_arrow(), write_iceberg),
    "postgres": ("psql", read_postgres, write_postgres),
}
UPSERTS = {
    "delta": lambda query, folder: deltalake.DeltaTable(folder).merge(db.sql(query).to_arrow_table(), "t.id = s.id", "s", "t").when_matched_update_all().when_not_matched_insert_all().execute(),
    "iceberg": lambda query, folder: catalog().load_table(table_of(folder)).upsert(db.sql(query).to_arrow_table(), ["id"]),
}
ON_SERVERS = ["iceberg", "postgres"]
made_on_servers = set()


def input_of(name):
    return INPUTS.get(name, (name, "FROM generated"))


def generate(name, kind, folder):
    shutil.rmtree(folder, ignore_errors=True)
    if kind not in ON_SERVERS:
        os.makedirs(folder)
    FORMATS[kind][2](f"WITH generated AS ({SALES}) {input_of(name)[1]}".format(size=size), folder)


def prepare(inputs, writes, onto=None, **_):
    """Makes the inputs that are missing, and resets the output."""
    for name in inputs:
        if name in ON_SERVERS:
            if table_of(name) not in made_on_servers:
                generate(name, name, name)
                made_on_servers.add(table_of(name))
        elif not os.path.exists(name):
            generate(name, input_of(name)[0], "new")
            os.rename("new", name)
    for folder in ["out", "batches"]:
        shutil.rmtree(folder, ignore_errors=True)
    os.mkdir("batches")
    if writes == "iceberg" and catalog().table_exists(table_of("out/rows")):
        catalog().drop_table(table_of("out/rows"))
    if onto:
        generate(onto, writes, "out/rows")


def with_tables(query, tables):
    """Returns the query with its tables. As views or relations, DuckDB would detect the format of a text file several times."""
    sources = []
    for name, (kind, folder) in tables.items():
        rows = FORMATS[kind][1](folder)
        if isinstance(rows, str):
            sources.append(f"{name} AS NOT MATERIALIZED ({rows})")
        else:
            db.register(name, rows)
    return f"WITH {', '.join([*sources, f'input AS NOT MATERIALIZED (FROM {next(iter(tables))})'])} FROM ({query})"


def tables_of(inputs):
    return {name: (input_of(name)[0], name) for name in inputs}


def peer(inputs, writes, sql, onto=None, **_):
    os.makedirs("out/rows", exist_ok=True)
    start = time.process_time()
    (UPSERTS[writes] if onto else FORMATS[writes][2])(with_tables(sql, tables_of(inputs)), "out/rows")
    seconds = time.process_time() - start
    library = "calamine" if inputs == ["xlsx"] and CalamineWorkbook else FORMATS[input_of(inputs[0])[0]][0]
    return {"seconds": seconds, "library": FORMATS[writes][0] if library == "DuckDB" else library}


def digest(inputs, writes, check="FROM result", digest=(), **_):
    tables = {"result": (writes, "out/rows"), **tables_of(name for name in inputs if f"FROM {name}" in check)}
    FORMATS["parquet"][2](with_tables(check, tables), ".")
    sys.argv = [DIGESTER, "part-0.parquet", *digest]
    with contextlib.redirect_stdout(io.StringIO()) as printed:
        runpy.run_path(DIGESTER)
    return json.loads(printed.getvalue())


for request in sys.stdin:
    verb, folder, feature, catalog_url = json.loads(request)
    os.chdir(folder)
    size = int(os.path.basename(folder))
    with duckdb.connect(config={"threads": 1, "autoinstall_known_extensions": False}) as db:
        db.execute("SET TimeZone = 'UTC'; SET enable_progress_bar = false; SET python_enable_replacements = false")
        try:
            answer = {"value": {"prepare": prepare, "peer": peer, "digest": digest}[verb](**feature)}
        except Exception as error:
            answer = {"error": repr(error)}
    print(json.dumps(answer), flush=True)
