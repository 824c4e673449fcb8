/** What the functions take. Written by tools/call-shapes from their declarations. */
import type { FunctionShape } from "../check-calls.ts";

export const functions: Readonly<Record<"addToOutbox" | "applicationOptions" | "json" | "nullable", FunctionShape>> = {
  "addToOutbox": {"caller":"addToOutbox","parameters":[{"name":"transaction","shape":"any","isOptional":false},{"name":"message","shape":{"oneOf":[{"fields":{"id?":"text","group?":"text","priority?":"number","replace?":"flag","queue":{"oneOf":["text",{"made":"Queue","by":"name"}]},"value":"any","delayMs?":"number","headers?":{"oneOf":[{"values":{"oneOf":["text","bytes","nothing"]}},{"list":{"fields":{"key":"text","value":{"oneOf":["text","bytes","nothing"]}}}}]}}},{"fields":{"topic":{"oneOf":["text",{"made":"Topic","by":"name"}]},"key?":"any","value":"any","headers?":{"oneOf":[{"values":{"oneOf":["text","bytes","nothing"]}},{"list":{"fields":{"key":"text","value":{"oneOf":["text","bytes","nothing"]}}}}]}}},{"fields":{"queue":{"oneOf":["text",{"made":"Queue","by":"name"}]},"cancel":"text"}}]},"isOptional":false}],"isPromise":true},
  "applicationOptions": {"caller":"applicationOptions","parameters":[{"name":"url","shape":{"oneOf":["text","nothing"]},"isOptional":false}],"isPromise":false},
  "json": {"caller":"json","parameters":[{"name":"schema","shape":{"fields":{"~standard":{"fields":{"validate":"function","types?":{"oneOf":[{"fields":{"output":"any","input?":"any"}},"nothing"]}}}}},"isOptional":true},{"name":"options","shape":{"fields":{"write?":{"words":["input","output"]}}},"isOptional":true}],"isPromise":false},
  "nullable": {"caller":"nullable","parameters":[{"name":"type","shape":"valueType","isOptional":false}],"isPromise":false},
};

export const methodsOfAclsAdmin: Readonly<Record<"list" | "authorizedOperations" | "create" | "delete", FunctionShape>> = {
  "list": {"caller":"admin.acls.list","parameters":[{"name":"filter","shape":{"fields":{"resourceType?":{"words":["TOPIC","GROUP","CLUSTER","TRANSACTIONAL_ID","DELEGATION_TOKEN","USER"]},"resourceName?":"text","principal?":"text","host?":"text","operation?":{"words":["ALL","READ","WRITE","CREATE","DELETE","ALTER","DESCRIBE","CLUSTER_ACTION","DESCRIBE_CONFIGS","ALTER_CONFIGS","IDEMPOTENT_WRITE","CREATE_TOKENS","DESCRIBE_TOKENS","TWO_PHASE_COMMIT"]},"permissionType?":{"words":["DENY","ALLOW"]},"patternType?":{"words":["LITERAL","PREFIXED","MATCH"]}}},"isOptional":true},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "authorizedOperations": {"caller":"admin.acls.authorizedOperations","parameters":[{"name":"topics","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "create": {"caller":"admin.acls.create","parameters":[{"name":"acls","shape":{"list":{"fields":{"resourceType":{"words":["TOPIC","GROUP","CLUSTER","TRANSACTIONAL_ID","DELEGATION_TOKEN","USER"]},"resourceName":"text","patternType?":{"words":["LITERAL","PREFIXED"]},"principal":"text","host?":"text","operation":{"words":["ALL","READ","WRITE","CREATE","DELETE","ALTER","DESCRIBE","CLUSTER_ACTION","DESCRIBE_CONFIGS","ALTER_CONFIGS","IDEMPOTENT_WRITE","CREATE_TOKENS","DESCRIBE_TOKENS","TWO_PHASE_COMMIT"]},"permissionType?":{"words":["DENY","ALLOW"]}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "delete": {"caller":"admin.acls.delete","parameters":[{"name":"filters","shape":{"list":{"fields":{"resourceType?":{"words":["TOPIC","GROUP","CLUSTER","TRANSACTIONAL_ID","DELEGATION_TOKEN","USER"]},"resourceName?":"text","principal?":"text","host?":"text","operation?":{"words":["ALL","READ","WRITE","CREATE","DELETE","ALTER","DESCRIBE","CLUSTER_ACTION","DESCRIBE_CONFIGS","ALTER_CONFIGS","IDEMPOTENT_WRITE","CREATE_TOKENS","DESCRIBE_TOKENS","TWO_PHASE_COMMIT"]},"permissionType?":{"words":["DENY","ALLOW"]},"patternType?":{"words":["LITERAL","PREFIXED","MATCH"]}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfClusterAdmin: Readonly<Record<"describe" | "features" | "updateFeatures" | "quorum" | "addVoter" | "removeVoter" | "unregister", FunctionShape>> = {
  "describe": {"caller":"admin.cluster.describe","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","includeFenced?":"flag"}},"isOptional":true}],"isPromise":true},
  "features": {"caller":"admin.cluster.features","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","broker?":"number"}},"isOptional":true}],"isPromise":true},
  "updateFeatures": {"caller":"admin.cluster.updateFeatures","parameters":[{"name":"updates","shape":{"list":{"fields":{"name":"text","level":"number","change?":{"words":["upgrade","downgrade","unsafe-downgrade"]}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","validateOnly?":"flag"}},"isOptional":true}],"isPromise":true},
  "quorum": {"caller":"admin.cluster.quorum","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "addVoter": {"caller":"admin.cluster.addVoter","parameters":[{"name":"voter","shape":{"fields":{"id":"number","directoryId":"text","endpoints":{"list":{"fields":{"name":"text","host":"text","port":"number"}}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "removeVoter": {"caller":"admin.cluster.removeVoter","parameters":[{"name":"voter","shape":{"fields":{"id":"number","directoryId":"text"}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "unregister": {"caller":"admin.cluster.unregister","parameters":[{"name":"broker","shape":"number","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfConfigsAdmin: Readonly<Record<"describe" | "list" | "alter", FunctionShape>> = {
  "describe": {"caller":"admin.configs.describe","parameters":[{"name":"resources","shape":{"list":{"fields":{"type":{"words":["topic","broker","broker-logger","client-metrics","group"]},"name":"text"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","keys?":{"list":"text"},"documentation?":"flag"}},"isOptional":true}],"isPromise":true},
  "list": {"caller":"admin.configs.list","parameters":[{"name":"type","shape":{"words":["topic","broker","broker-logger","client-metrics","group"]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "alter": {"caller":"admin.configs.alter","parameters":[{"name":"changes","shape":{"list":{"fields":{"type":{"words":["topic","broker","broker-logger","client-metrics","group"]},"name":"text","set?":"object","remove?":{"list":"text"},"append?":"object","subtract?":"object"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","validateOnly?":"flag"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfConsumer: Readonly<Record<"batches" | "writeTo" | "run" | "commitOffsets" | "seek" | "pause" | "resume" | "subscribe" | "close", FunctionShape>> = {
  "batches": {"caller":"consumer.batches","parameters":[{"name":"options","shape":{"fields":{"recordsMax?":"number","bytesMax?":"number"}},"isOptional":true}],"isPromise":false},
  "writeTo": {"caller":"consumer.writeTo","parameters":[{"name":"sink","shape":{"fields":{"write":"function","on":"function","off":"function"}},"isOptional":false},{"name":"toChunk","shape":"function","isOptional":true}],"isPromise":true},
  "run": {"caller":"consumer.run","parameters":[{"name":"handler","shape":"function","isOptional":false},{"name":"options","shape":{"fields":{"concurrency?":"number","attempts?":"number","backoffMs?":"number","backlogMsMax?":"number"}},"isOptional":true}],"isPromise":true},
  "commitOffsets": {"caller":"consumer.commitOffsets","parameters":[{"name":"offsets","shape":{"list":{"fields":{"topic":"text","partition":"number","offset":"number","leaderEpoch?":"number","metadata?":"text"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "seek": {"caller":"consumer.seek","parameters":[{"name":"to","shape":{"oneOf":[{"fields":{"topic":"text","partition":"number","offset":"number"}},{"fields":{"topic":"text","partition":"number","timestamp":"number"}}]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "pause": {"caller":"consumer.pause","parameters":[{"name":"partitions","shape":{"list":{"fields":{"topic":"text","partition":"number"}}},"isOptional":true}],"isPromise":false},
  "resume": {"caller":"consumer.resume","parameters":[{"name":"partitions","shape":{"list":{"fields":{"topic":"text","partition":"number"}}},"isOptional":true}],"isPromise":false},
  "subscribe": {"caller":"consumer.subscribe","parameters":[{"name":"topics","shape":{"oneOf":["text",{"list":"text"},"object"]},"isOptional":false}],"isPromise":false},
  "close": {"caller":"consumer.close","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfGroupsAdmin: Readonly<Record<"list" | "describe" | "delete" | "offsets" | "caughtUp" | "offsetsOf" | "waitingMs" | "planOffsets" | "alterOffsets" | "deleteOffsets" | "removeMembers", FunctionShape>> = {
  "list": {"caller":"admin.groups.list","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","states?":{"list":"text"},"types?":{"list":"text"},"onMissing?":"function"}},"isOptional":true}],"isPromise":true},
  "describe": {"caller":"admin.groups.describe","parameters":[{"name":"groupIds","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "delete": {"caller":"admin.groups.delete","parameters":[{"name":"groupIds","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "offsets": {"caller":"admin.groups.offsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "caughtUp": {"caller":"admin.groups.caughtUp","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","onProgress?":"function"}},"isOptional":true}],"isPromise":true},
  "offsetsOf": {"caller":"admin.groups.offsetsOf","parameters":[{"name":"groupIds","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "waitingMs": {"caller":"admin.groups.waitingMs","parameters":[{"name":"offsets","shape":{"list":{"fields":{"topic":"text","partition":"number","offset":"number"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "planOffsets": {"caller":"admin.groups.planOffsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"goal","shape":{"oneOf":[{"fields":{"to":{"words":["earliest","latest","current"]}}},{"fields":{"offset":"number"}},{"fields":{"shiftBy":"number"}},{"fields":{"time":"number"}},{"fields":{"offsets":{"list":{"fields":{"topic":"text","partition":"number","offset":"number"}}}}}]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","partitions?":{"list":{"fields":{"topic":"text","partition":"number"}}}}},"isOptional":true}],"isPromise":true},
  "alterOffsets": {"caller":"admin.groups.alterOffsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"offsets","shape":{"list":{"fields":{"topic":"text","partition":"number","offset":"number","leaderEpoch?":"number","metadata?":"text"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "deleteOffsets": {"caller":"admin.groups.deleteOffsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"partitions","shape":{"list":{"fields":{"topic":"text","partition":"number"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "removeMembers": {"caller":"admin.groups.removeMembers","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"members","shape":{"list":{"oneOf":[{"fields":{"memberId":"text"}},{"fields":{"instanceId":"text"}}]}},"isOptional":true},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfKafka: Readonly<Record<"connect" | "admin" | "topic" | "table" | "queue" | "close", FunctionShape>> = {
  "connect": {"caller":"kafka.connect","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "admin": {"caller":"kafka.admin","parameters":[{"name":"options","shape":{"fields":{"brokerTimeoutMs?":"number"}},"isOptional":true}],"isPromise":false},
  "topic": {"caller":"kafka.topic","parameters":[{"name":"name","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"key?":"valueType","value?":"valueType","keyed?":"flag"}},"isOptional":true}],"isPromise":false},
  "table": {"caller":"kafka.table","parameters":[{"name":"topic","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"key?":"valueType","value?":"valueType","initial?":"function","evolve?":"function","by?":"function","asOfMs?":"number","onBadRecord?":{"oneOf":[{"words":["stop","skip"]},"function"]},"allowExpiry?":"flag","bytesMax?":"number","timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "queue": {"caller":"kafka.queue","parameters":[{"name":"name","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"value?":"valueType"}},"isOptional":true}],"isPromise":false},
  "close": {"caller":"kafka.close","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfLogDirsAdmin: Readonly<Record<"describe" | "move", FunctionShape>> = {
  "describe": {"caller":"admin.logDirs.describe","parameters":[{"name":"brokers","shape":{"list":"number"},"isOptional":true},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "move": {"caller":"admin.logDirs.move","parameters":[{"name":"replicas","shape":{"list":{"fields":{"topic":"text","partition":"number","broker":"number","path":"text"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfMultiRecordSendResult: Readonly<Record<"then" | "catch" | "finally", FunctionShape>> = {
  "then": {"caller":"multiRecordSendResult.then","parameters":[{"name":"onSent","shape":{"oneOf":["function","nothing"]},"isOptional":true},{"name":"onFailed","shape":{"oneOf":["function","nothing"]},"isOptional":true}],"isPromise":true},
  "catch": {"caller":"multiRecordSendResult.catch","parameters":[{"name":"onFailed","shape":{"oneOf":["function","nothing"]},"isOptional":true}],"isPromise":true},
  "finally": {"caller":"multiRecordSendResult.finally","parameters":[{"name":"onSettled","shape":{"oneOf":["function","nothing"]},"isOptional":true}],"isPromise":true},
};

export const methodsOfPartitionsAdmin: Readonly<Record<"reassign" | "reassignments" | "electLeaders", FunctionShape>> = {
  "reassign": {"caller":"admin.partitions.reassign","parameters":[{"name":"partitions","shape":{"list":{"fields":{"topic":"text","partition":"number","replicas":{"oneOf":[{"list":"number"},"nothing"]}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","allowReplicationFactorChange?":"flag"}},"isOptional":true}],"isPromise":true},
  "reassignments": {"caller":"admin.partitions.reassignments","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "electLeaders": {"caller":"admin.partitions.electLeaders","parameters":[{"name":"partitions","shape":{"oneOf":[{"list":{"fields":{"topic":"text","partition":"number"}}},"nothing"]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","election?":{"words":["preferred","unclean"]}}},"isOptional":true}],"isPromise":true},
};

export const methodsOfProducer: Readonly<Record<"flush" | "transaction" | "close", FunctionShape>> = {
  "flush": {"caller":"producer.flush","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "transaction": {"caller":"producer.transaction","parameters":[{"name":"work","shape":"function","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "close": {"caller":"producer.close","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfQueue: Readonly<Record<"add" | "cancel" | "get" | "follow" | "respond" | "pause" | "resume" | "isPaused" | "groups" | "work" | "counts" | "deadJobs" | "redrive" | "retry" | "discard" | "empty" | "close", FunctionShape>> = {
  "add": {"caller":"queue.add","parameters":[{"name":"value","shape":"any","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","id?":"text","group?":"text","priority?":"number","replace?":"flag","delayMs?":"number","headers?":{"oneOf":[{"values":{"oneOf":["text","bytes","nothing"]}},{"list":{"fields":{"key":"text","value":{"oneOf":["text","bytes","nothing"]}}}}]},"transaction?":{"made":"Transaction","by":"send"}}},"isOptional":true}],"isPromise":true},
  "cancel": {"caller":"queue.cancel","parameters":[{"name":"id","shape":"text","isOptional":false},{"name":"options","shape":{"oneOf":[{"fields":{"timeoutMs?":"number","signal?":"signal","transaction":"any"}},{"fields":{"timeoutMs?":"number","signal?":"signal"}}]},"isOptional":true}],"isPromise":true},
  "get": {"caller":"queue.get","parameters":[{"name":"id","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "follow": {"caller":"queue.follow","parameters":[{"name":"id","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"signal?":"signal"}},"isOptional":true}],"isPromise":false},
  "respond": {"caller":"queue.respond","parameters":[{"name":"request","shape":"any","isOptional":false},{"name":"response","shape":{"oneOf":["text",{"fields":{"destroyed":"flag","writeHead":"function","write":"function","end":"function","destroy":"function","on":"function"}},{"fields":{"raw":{"fields":{"destroyed":"flag","writeHead":"function","write":"function","end":"function","destroy":"function","on":"function"}},"hijack":"function","getHeaders":"function"}}]},"isOptional":false},{"name":"id","shape":"text","isOptional":true}],"isPromise":true},
  "pause": {"caller":"queue.pause","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "resume": {"caller":"queue.resume","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "isPaused": {"caller":"queue.isPaused","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "groups": {"caller":"queue.groups","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","groupsMax?":"number"}},"isOptional":true}],"isPromise":true},
  "work": {"caller":"queue.work","parameters":[{"name":"handler","shape":"function","isOptional":false},{"name":"options","shape":{"fields":{"concurrency?":"number","attempts?":"number","backoffMs?":"number","handlerTimeoutMs?":"number","timeoutMs?":"number","onBadJob?":{"words":["dead","retry"]},"removeFinished?":"flag","recurring?":{"values":{"fields":{"cron":"text","timeZone?":"text","value?":"any","missed?":{"words":["all","last"]}}}},"groupConcurrency?":"number","rate?":{"fields":{"jobs":"number","perMs":"number"}},"groupRate?":{"fields":{"jobs":"number","perMs":"number"}},"onDead?":"function"}},"isOptional":true}],"isPromise":true},
  "counts": {"caller":"queue.counts","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "deadJobs": {"caller":"queue.deadJobs","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","ids?":{"list":"text"},"jobsMax?":"number"}},"isOptional":true}],"isPromise":true},
  "redrive": {"caller":"queue.redrive","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "retry": {"caller":"queue.retry","parameters":[{"name":"ids","shape":{"oneOf":["text",{"list":"text"}]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "discard": {"caller":"queue.discard","parameters":[{"name":"ids","shape":{"oneOf":["text",{"list":"text"}]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "empty": {"caller":"queue.empty","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","only?":{"words":["pending","delayed","dead"]}}},"isOptional":true}],"isPromise":true},
  "close": {"caller":"queue.close","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfQuotasAdmin: Readonly<Record<"describe" | "alter", FunctionShape>> = {
  "describe": {"caller":"admin.quotas.describe","parameters":[{"name":"filter","shape":{"fields":{"user?":{"oneOf":[{"words":[true]},"text","nothing"]},"clientId?":{"oneOf":[{"words":[true]},"text","nothing"]},"ip?":{"oneOf":[{"words":[true]},"text","nothing"]}}},"isOptional":true},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","isStrict?":"flag"}},"isOptional":true}],"isPromise":true},
  "alter": {"caller":"admin.quotas.alter","parameters":[{"name":"changes","shape":{"list":{"fields":{"entity":{"fields":{"user?":{"oneOf":["text","nothing"]},"clientId?":{"oneOf":["text","nothing"]},"ip?":{"oneOf":["text","nothing"]}}},"set?":{"values":"number"},"remove?":{"list":"text"}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","validateOnly?":"flag"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfRecordsAdmin: Readonly<Record<"offsets" | "delete", FunctionShape>> = {
  "offsets": {"caller":"admin.records.offsets","parameters":[{"name":"partitions","shape":{"list":{"fields":{"topic":"text","partition":"number"}}},"isOptional":false},{"name":"at","shape":{"oneOf":[{"words":["latest","earliest","max-timestamp","earliest-local","latest-tiered","earliest-pending-upload"]},"number"]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","isolation?":{"words":["read_committed","read_uncommitted"]}}},"isOptional":true}],"isPromise":true},
  "delete": {"caller":"admin.records.delete","parameters":[{"name":"partitions","shape":{"list":{"fields":{"topic":"text","partition":"number","offset":"number"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfShareConsumer: Readonly<Record<"run" | "flush" | "close", FunctionShape>> = {
  "run": {"caller":"shareConsumer.run","parameters":[{"name":"handler","shape":"function","isOptional":false},{"name":"options","shape":{"fields":{"concurrency?":"number","attempts?":"number","backoffMs?":"number"}},"isOptional":true}],"isPromise":true},
  "flush": {"caller":"shareConsumer.flush","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "close": {"caller":"shareConsumer.close","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfShareGroupsAdmin: Readonly<Record<"list" | "describe" | "delete" | "offsets" | "planOffsets" | "alterOffsets" | "deleteOffsets", FunctionShape>> = {
  "list": {"caller":"admin.shareGroups.list","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","states?":{"list":"text"},"onMissing?":"function"}},"isOptional":true}],"isPromise":true},
  "describe": {"caller":"admin.shareGroups.describe","parameters":[{"name":"groupIds","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "delete": {"caller":"admin.shareGroups.delete","parameters":[{"name":"groupIds","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "offsets": {"caller":"admin.shareGroups.offsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "planOffsets": {"caller":"admin.shareGroups.planOffsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"goal","shape":{"oneOf":[{"fields":{"to":{"words":["earliest","latest","current"]}}},{"fields":{"offset":"number"}},{"fields":{"shiftBy":"number"}},{"fields":{"time":"number"}},{"fields":{"offsets":{"list":{"fields":{"topic":"text","partition":"number","offset":"number"}}}}}]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","partitions?":{"list":{"fields":{"topic":"text","partition":"number"}}}}},"isOptional":true}],"isPromise":true},
  "alterOffsets": {"caller":"admin.shareGroups.alterOffsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"offsets","shape":{"list":{"fields":{"topic":"text","partition":"number","offset":"number"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "deleteOffsets": {"caller":"admin.shareGroups.deleteOffsets","parameters":[{"name":"groupId","shape":"text","isOptional":false},{"name":"topics","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfTokensAdmin: Readonly<Record<"create" | "renew" | "expire" | "describe", FunctionShape>> = {
  "create": {"caller":"admin.tokens.create","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","owner?":"text","renewers?":{"list":"text"},"lifetimeMs?":"number"}},"isOptional":true}],"isPromise":true},
  "renew": {"caller":"admin.tokens.renew","parameters":[{"name":"hmac","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","periodMs?":"number"}},"isOptional":true}],"isPromise":true},
  "expire": {"caller":"admin.tokens.expire","parameters":[{"name":"hmac","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","afterMs?":"number"}},"isOptional":true}],"isPromise":true},
  "describe": {"caller":"admin.tokens.describe","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","owners?":{"list":"text"}}},"isOptional":true}],"isPromise":true},
};

export const methodsOfTopicTable: Readonly<Record<"caughtUp" | "reached" | "changes", FunctionShape>> = {
  "caughtUp": {"caller":"topicTable.caughtUp","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "reached": {"caller":"topicTable.reached","parameters":[{"name":"sent","shape":{"oneOf":[{"fields":{"topic?":"text","partition":"number","offset":"number"}},{"list":{"fields":{"topic?":"text","partition":"number","offset":"number"}}}]},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "changes": {"caller":"topicTable.changes","parameters":[{"name":"options","shape":{"fields":{"signal?":"signal"}},"isOptional":true}],"isPromise":false},
};

export const methodsOfTopicsAdmin: Readonly<Record<"list" | "describe" | "create" | "delete" | "addPartitions", FunctionShape>> = {
  "list": {"caller":"admin.topics.list","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "describe": {"caller":"admin.topics.describe","parameters":[{"name":"names","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "create": {"caller":"admin.topics.create","parameters":[{"name":"topics","shape":{"list":{"fields":{"name":"text","partitions?":"number","replicationFactor?":"number","assignments?":{"list":{"list":"number"}},"configs?":{"values":"text"}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","validateOnly?":"flag","waitForQuota?":{"words":["never","within-timeout","beyond-timeout"]}}},"isOptional":true}],"isPromise":true},
  "delete": {"caller":"admin.topics.delete","parameters":[{"name":"names","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","waitForQuota?":{"words":["never","within-timeout","beyond-timeout"]}}},"isOptional":true}],"isPromise":true},
  "addPartitions": {"caller":"admin.topics.addPartitions","parameters":[{"name":"topics","shape":{"list":{"fields":{"name":"text","partitions":"number","assignments?":{"list":{"list":"number"}}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","validateOnly?":"flag","waitForQuota?":{"words":["never","within-timeout","beyond-timeout"]}}},"isOptional":true}],"isPromise":true},
};

export const methodsOfTransaction: Readonly<Record<"commitOffsets", FunctionShape>> = {
  "commitOffsets": {"caller":"transaction.commitOffsets","parameters":[{"name":"group","shape":{"fields":{"groupId":"text","memberId":"text","instanceId":{"oneOf":["text","nothing"]},"generation":"number"}},"isOptional":false},{"name":"offsets","shape":{"list":{"fields":{"topic":"text","partition":"number","offset":"number","leaderEpoch?":"number","metadata?":"text"}}},"isOptional":false}],"isPromise":true},
};

export const methodsOfTransactionsAdmin: Readonly<Record<"list" | "describe" | "producers" | "hanging" | "abort" | "fence", FunctionShape>> = {
  "list": {"caller":"admin.transactions.list","parameters":[{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","states?":{"list":"text"},"producerIds?":{"list":"number"},"durationMs?":"number","transactionalIdPattern?":"text","onMissing?":"function"}},"isOptional":true}],"isPromise":true},
  "describe": {"caller":"admin.transactions.describe","parameters":[{"name":"transactionalIds","shape":{"list":"text"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "producers": {"caller":"admin.transactions.producers","parameters":[{"name":"partitions","shape":{"list":{"fields":{"topic":"text","partition":"number"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","onlyOpenTransactions?":"flag","producerIds?":{"list":"number"}}},"isOptional":true}],"isPromise":true},
  "hanging": {"caller":"admin.transactions.hanging","parameters":[{"name":"open","shape":{"list":"any"},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal","onMissing?":"function"}},"isOptional":true}],"isPromise":true},
  "abort": {"caller":"admin.transactions.abort","parameters":[{"name":"hanging","shape":{"fields":{"topic":"text","partition":"number","producerId":"number","producerEpoch":"number","coordinatorEpoch":"number"}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "fence": {"caller":"admin.transactions.fence","parameters":[{"name":"transactionalId","shape":"text","isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};

export const methodsOfUsersAdmin: Readonly<Record<"describe" | "alter" | "delete", FunctionShape>> = {
  "describe": {"caller":"admin.users.describe","parameters":[{"name":"names","shape":{"list":"text"},"isOptional":true},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "alter": {"caller":"admin.users.alter","parameters":[{"name":"credentials","shape":{"list":{"fields":{"name":"text","mechanism":{"words":["SCRAM-SHA-256","SCRAM-SHA-512"]},"password":"text","iterations?":"number"}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
  "delete": {"caller":"admin.users.delete","parameters":[{"name":"credentials","shape":{"list":{"fields":{"name":"text","mechanism":{"words":["SCRAM-SHA-256","SCRAM-SHA-512"]}}}},"isOptional":false},{"name":"options","shape":{"fields":{"timeoutMs?":"number","signal?":"signal"}},"isOptional":true}],"isPromise":true},
};
