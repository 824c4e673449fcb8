# A part of record.sh: connectors without a profile. They are stopped, so that a test can first change their files.
add() { "${command[@]}" connect add "$@" --url "$connect"; }
printf '%s\n' 'line 1' 'line 2' > files/shop.log
add lines file-source 'file=shop*.log' topic=lines
samsa consume lines --from-beginning --max-messages 2
add copy file-sink topics=lines file=copy.txt
add archive s3 topics=lines url=archive flush.size=1 \
  transforms=route transforms.route.type=RegexRouter transforms.route.regex=lines transforms.route.replacement=routed
until grep -qs 'line 2' files/copy.txt && grep -qrs 'line 2' files/archive; do sleep 0.2; done
names=(lines copy archive)

if since 0.12; then
  psql -q "$database" -c "CREATE TABLE products (id int PRIMARY KEY, price numeric(9,2)); INSERT INTO products VALUES (1, 12.30)"
  add stock postgresql "url=$database"
  samsa consume stock.public.products --from-beginning --max-messages 1
  psql -q "$database" -c "UPDATE products SET price = 8"
  samsa consume stock.public.products --from-beginning --max-messages 2
  names+=(stock)
fi
"${command[@]}" connect stop "${names[@]}" --url "$connect"
