/** The inputs of the manual's jobs, by the job's name. `pnpm test:compat` also needs those of the last release's manual. */

/** Samples that begin with a source, which needs no files. */
export const sources: ReadonlySet<string> = new Set(["years", "tickets"]);

/** Input that suits each job's reader; of a pipeline with several, by name. */
export const inputs: Readonly<Record<string, string | Buffer | Readonly<Record<string, string | Buffer>>>> = {
  "orders-with-customers": {
    orders: '{"customer":1,"amount":2.5}\n',
    customers: "id,name\n1,Ada\n",
  },
  "fixes-by-language": {
    events: '{"repo":{"id":1},"payload":{"commits":[{"message":"Fix it","author":{"email":"a"}}]}}\n',
    repos: "id,language\n1,C\n",
  },
  "best-towns": { sales: "shop,customer,price,discount\ns,1,2.5,0\n", shops: "shop,town\ns,Ulm\n" },
  "sort-out": '{"url":"https://example.org","text":"short"}\n',
  "label-reviews": "id,text\n1,fine\n",
  "typical-price": "shop,price\ns,2\ns,8\n",
  "sales-by-local-day": "at,cents\n2026-10-25 23:30:00,250\n",
  "amounts-by-day": "day,amount\n24.12.2026,2.5\n",
  temperatures: "station,degrees\nOslo,3.5\n",
  shops: "shop,day,price\ns,2024-01-02,2.5\n",
  shares: "shop,price\ns,2\nt,6\n",
  centre: "x\n1\n2\n3\n",
  "word-count": "a b\na\n",
  paragraphs: "a b\n\na\n",
  "requests-as-parquet": '{"path":"/","status":200,"bytes":7,"agent":"curl"}\n',
  "count-words": "to be or not to be\n",
  "slowest-pages": "GET / 7\n",
  "sales-by-shop": "Shop;Amount\ns;1.234,50\ns;n/a\n",
  // A Parquet file: day 2026-12-21, amount 2.5.
  "sales-by-day": Buffer.from(
    "UEFSMRUGFQwVEFwVAhUAFQIVABUEFQAAAAMBBAxIUQAAFQYVFBUYXBUCFQAVAhUAFQQVAAAAAwEIHAAAAAAAAARAFQQZPEgEcm9vdBUEABUCJQIYA2RheSUMTGwAAAAVCiUCGAZhbW91bnQAFgIZHBksJggcFQIZFQAZGANkYXkVAhYCFjYWOiYIPDYAKARIUQAAGARIUQAAABkcFQYVABUCAAAAJkIcFQoZFQAZGAZhbW91bnQVAhYCFj4WQiZCPDYAKAgAAAAAAAAEQBgIAAAAAAAABEA2AAAZHBUGFQAVAgAAABZ0FgI2fAAoB2ZhbmZvbGQZLBwAABwAAAC8AAAAUEFSMQ==",
    "base64",
  ),
  // An IPC stream: shop "s", amount 2.5.
  "sales-by-shop-in-arrow": Buffer.from(
    "/////6gAAAAQAAAAAAAKAAwABgAFAAgACgAAAAABBAAMAAAACAAIAAAABAAIAAAABAAAAAIAAABMAAAABAAAAMz///8AAAEDEAAAACAAAAAEAAAAAAAAAAYAAABhbW91bnQAAAAABgAIAAYABgAAAAAAAgAQABQACAAGAAcADAAAABAAEAAAAAAAAQUQAAAAHAAAAAQAAAAAAAAABAAAAHNob3AAAAAABAAEAAQAAAD/////yAAAABQAAAAAAAAADAAWAAYABQAIAAwADAAAAAADBAAYAAAAGAAAAAAAAAAAAAoAGAAMAAQACAAKAAAAbAAAABAAAAABAAAAAAAAAAAAAAAFAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAAACAAAAAAAAAAIAAAAAAAAAAEAAAAAAAAAEAAAAAAAAAAAAAAAAAAAABAAAAAAAAAACAAAAAAAAAAAAAAAAgAAAAEAAAAAAAAAAAAAAAAAAAABAAAAAAAAAAAAAAAAAAAAAAAAAAEAAABzAAAAAAAAAAAAAAAAAARA/////wAAAAA=",
    "base64",
  ),
  "sales-in-folders": "day,country,amount\n2026-12-21,de,2.5\n",
  "revenue-by-shop": "shop,price,count\ns,19.90,3\n",
  "orders-from-oslo":
    '{"id":1,"actor":{"login":"a","address":{"city":"Oslo"}},"items":[{"sku":"s","price":2.5}],"payload":null}\n',
  "trades-in-order": "at,price\n2026-12-21T10:30:00.000001Z,19.90\n",
};
