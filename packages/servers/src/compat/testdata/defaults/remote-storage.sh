# A part of record.sh: a topic whose first two segments are only in the store.
samsa topics create history --keep-forever --config segment.ms=1 --config local.retention.ms=1
for value in oldest older newest; do echo $value | samsa produce history; done
while compgen -G 'data/history-0/0000000000000000000[01].log' > /dev/null; do sleep 1; done
samsa configs alter topic history local.retention.ms=86400000
