# A part of record.sh: views of each dialect, and the tables and indexes of tables.sql.
statements "CREATE MATERIALIZED VIEW auto_totals AS SELECT page, COUNT(*) AS n, SUM(id) AS total FROM clicks GROUP BY page;
  SET 'samsa.sql.dialect' = 'standard';
  CREATE MATERIALIZED VIEW standard_titles AS
    SELECT p.title, MAX(c.id) AS last FROM clicks c JOIN pages p ON c.page = p.page GROUP BY p.title;
  CREATE MATERIALIZED VIEW standard_stages WITH (PARTITIONS = 2) AS SELECT page, COUNT(*) AS n FROM clicks GROUP BY page;"
"${command[@]}" psql "$sql" --file "$here/tables.sql"
for view in auto_totals standard_titles standard_stages people posts authors in_stages shares; do
  "${command[@]}" wait $view --url "$sql"
done
samsa consume LATER_CLICKS --from-beginning --max-messages 2
