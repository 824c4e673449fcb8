# A part of record.sh: schemas of each format, and a stream whose columns come from a schema.
register() { send POST "$registry/subjects/$1/versions" "$(jq -cn --arg type "$2" --arg schema "$3" '{schemaType: $type, schema: $schema}')"; }
fields='{"name":"id","type":{"type":"string","logicalType":"uuid"}},{"name":"seen","type":{"type":"long","logicalType":"local-timestamp-millis"}}'
register readings-value AVRO '{"type":"record","name":"Reading","fields":['"$fields"']}'
register readings-value AVRO '{"type":"record","name":"Reading","fields":['"$fields"',{"name":"level","type":"int","default":0}]}'
register notes-value JSON '{"type":"object","properties":{"text":{"type":"string"}}}'
# This is the compiled form of: message M { map<string, string> t = 1; message G {} }
register tags-value PROTOBUF IkgKAU0SFAoBdBgBIAMoCzIJLk0uVEVudHJ5GigKBlRFbnRyeRILCgNrZXkYASABKAkSDQoFdmFsdWUYAiABKAk6AjgBGgMKAUdiBnByb3RvMw==
register removed-value AVRO '"string"'
send DELETE "$registry/subjects/removed-value" '{}'
send PUT "$registry/config/readings-value" '{"compatibility":"FULL"}'

samsa topics create readings
statements "SET 'auto.offset.reset' = 'earliest';
  CREATE STREAM readings WITH (KAFKA_TOPIC = 'readings', VALUE_FORMAT = 'AVRO');
  CREATE STREAM levels WITH (VALUE_FORMAT = 'JSON') AS SELECT * FROM readings;"
# The bytes are the schema's id 2, an id, the time 1 and the level 7.
printf '\0\0\0\0\2\x48%s\2\16\n' 00000000-0000-4000-8000-000000000001 | samsa produce readings
samsa consume LEVELS --from-beginning --max-messages 1
