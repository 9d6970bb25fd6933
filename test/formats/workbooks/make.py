"""Writes the workbooks of workbooks.test.ts, and the values that openpyxl reads from them.

Run it in this folder. It needs openpyxl, and LibreOffice's `soffice`.
"""
import datetime as dt
import json
import shutil
import subprocess
import tempfile

import openpyxl
from openpyxl.cell.rich_text import CellRichText, TextBlock
from openpyxl.cell.text import InlineFont
from openpyxl.utils.datetime import MAC_EPOCH, WINDOWS_EPOCH


def write(path, epoch):
    book = openpyxl.Workbook()
    book.epoch = epoch
    sheet = book.active
    sheet.title = "Orders"
    rich = CellRichText("half ", TextBlock(InlineFont(b=True), "bold"))
    early = dt.date(1900, 2, 27) if epoch == WINDOWS_EPOCH else dt.date(1904, 1, 2)
    for row in [
        ["Orders of the year"],
        [],
        ["code", "note", "units", "price", "paid", "day", "at", "opens", "each", "label", "stock"],
        ["0042", " <a> & 🦊\nß ", 4, 0.1, True, dt.date(2024, 2, 29), dt.datetime(2031, 12, 31, 23, 59, 59), dt.time(9, 30), "=D4/C4", '=A4&"!"', 7],
        ["17", rich, 0, -1.5e-7, False, early, dt.datetime(1969, 7, 20, 20, 17, 40), dt.time(0, 0), "=D5/C5", '=A5&"!"', "#N/A"],
        [],
        ["9", None, -2, 3e12, "=C7<0", dt.date(9999, 12, 31), dt.datetime(2000, 1, 1), dt.time(23, 59, 1), "=D7/C7", '=""', 1],
    ]:
        sheet.append(row)
    sheet.merge_cells("A1:D1")
    sheet["C4"].number_format = '0 "days";[Red]-0'
    sheet["F4"].number_format = "[$-407]d. mmmm yyyy"
    sheet["F7"].number_format = "mm-dd-yy"
    book.create_sheet("Empty")
    rates = book.create_sheet("R&D")
    for row in [[], [None, "team", "spent"], [None, "lab", dt.timedelta(hours=36, minutes=5)]]:
        rates.append(row)
    book.save(path)


def values(path):
    names, *rows = openpyxl.load_workbook(path, data_only=True)["Orders"].iter_rows(min_row=3, values_only=True)
    return [{name: cell for name, cell in zip(names, row) if cell is not None} for row in rows if any(row)]


def text(value):
    return value.isoformat(timespec="milliseconds") + "Z" if isinstance(value, dt.datetime) else str(value)


with open("values.jsonl", "w") as out, tempfile.TemporaryDirectory() as scratch:
    for year, epoch in [(1900, WINDOWS_EPOCH), (1904, MAC_EPOCH)]:
        own, converted = f"openpyxl-{year}.xlsx", f"libreoffice-{year}.xlsx"
        write(own, epoch)
        profile = f"-env:UserInstallation=file://{scratch}/profile"
        subprocess.run(["soffice", profile, "--headless", "--convert-to", "xlsx", "--outdir", scratch, own], check=True)
        shutil.move(f"{scratch}/{own}", converted)
        for file in (own, converted):
            assert openpyxl.load_workbook(file).epoch == epoch
            print(json.dumps({"file": file, "rows": values(file)}, default=text), file=out)
