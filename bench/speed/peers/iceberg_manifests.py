"""Writes the manifests of `pnpm bench age` and their list, as they are after merges: a file for each run, and 4,000 in each manifest but the last."""
import struct, sys, uuid
from pyarrow.fs import LocalFileSystem
from pyiceberg.io.pyarrow import PyArrowFile
from pyiceberg.manifest import DataFile, DataFileContent, FileFormat, ManifestEntry, ManifestEntryStatus, write_manifest, write_manifest_list
from pyiceberg.partitioning import UNPARTITIONED_PARTITION_SPEC
from pyiceberg.schema import Schema
from pyiceberg.typedef import Record
from pyiceberg.types import DoubleType, IntegerType, NestedField, StringType

folder, location, files = sys.argv[1], sys.argv[2], int(sys.argv[3])
schema = Schema(NestedField(1, "id", IntegerType(), True), NestedField(2, "shop", StringType(), True), NestedField(3, "amount", DoubleType(), True))
last = 2**62 + files


def output(name):
    return PyArrowFile(f"{location}/metadata/{name}", f"{folder}/{name}", LocalFileSystem())


def entry(run):
    counts = lambda count: dict.fromkeys([1, 2, 3], count)
    bounds = lambda n, shop: {1: struct.pack("<i", run * 10 + n), 2: shop, 3: struct.pack("<d", 10 * n)}
    file = DataFile.from_args(
        content=DataFileContent.DATA, file_path=f"{location}/data/{uuid.uuid4()}.parquet", file_format=FileFormat.PARQUET, partition=Record(),
        record_count=10, file_size_in_bytes=900, column_sizes=counts(100), value_counts=counts(10), null_value_counts=counts(0),
        lower_bounds=bounds(0, b"shop-0"), upper_bounds=bounds(9, b"shop-2"),
    )
    return ManifestEntry.from_args(status=ManifestEntryStatus.EXISTING, snapshot_id=2**62 + run, sequence_number=run, file_sequence_number=run, data_file=file)


# The last manifest is half full, as it is on average.
rest = min(files, 2000)
starts = [*range(0, files - rest, 4000), files - rest, files]
manifests = []
for first, end in zip(starts, starts[1:]):
    with write_manifest(2, UNPARTITIONED_PARTITION_SPEC, schema, output(f"{uuid.uuid4()}-m0.avro"), last, "deflate") as writer:
        for run in range(first, end):
            writer.existing(entry(run + 1))
    manifests.insert(0, writer.to_manifest_file())
with write_manifest_list(2, output("list.avro"), last, None, files, "deflate") as writer:
    writer.add_manifests(manifests)
