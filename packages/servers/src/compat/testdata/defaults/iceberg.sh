# A part of record.sh: a table with a row for each record, and two tables with the latest row of each key.
samsa topics create sales --table --tables-url "$catalog"
produce sales << 'END'
a|{"cents":150,"tags":[1.50, "new"]}
b|{"cents":2000,"tags":[]}
END
samsa topics create articles --table --latest --tables-url "$catalog"
produce articles << 'END'
{"id":1}|{"before":null,"after":{"id":1,"body":"a long text","views":1},"source":{},"op":"c"}
END
samsa topics create members --table --latest --tables-url "$catalog" --config cleanup.policy=compact
produce members << 'END'
ann|{"city":"Oslo"}
bo|{"city":"Lund"}
END
echo 'bo|NULL' | produce members --property null.marker=NULL
for table in sales articles members; do curl -sf "$catalog/v1/namespaces/kafka/tables/$table" > /dev/null; done
