/** The tables of `pg_catalog` that are always empty here. Tools join them when they describe a table. */

import { defineRelation, type SystemClass } from "./define-relation.ts";

export const emptyRelations: readonly SystemClass[] = Object.entries({
  pg_collation: "oid:oid collname collnamespace:oid",
  pg_depend: "classid:oid objid:oid objsubid:int4 refclassid:oid refobjid:oid refobjsubid:int4 deptype:char",
  pg_description: "objoid:oid classoid:oid objsubid:int4 description",
  pg_extension: "oid:oid extname extowner:oid extnamespace:oid extversion",
  pg_inherits: "inhrelid:oid inhparent:oid inhseqno:int4 inhdetachpending:bool",
  pg_opclass: "oid:oid opcname opcdefault:bool",
  pg_policy: "polname polrelid:oid polcmd:char polpermissive:bool polroles:oid[] polqual polwithcheck",
  pg_proc: `oid:oid proname pronamespace:oid proowner:oid prokind:char proretset:bool prorettype:oid proargtypes:oid[]
    proallargtypes:oid[] proargmodes:char[] proargnames:text[] proargdefaults`,
  pg_publication: "oid:oid pubname puballtables:bool",
  pg_publication_namespace: "pnpubid:oid pnnspid:oid",
  pg_publication_rel: "prpubid:oid prrelid:oid prqual prattrs:int2[]",
  pg_range: "rngtypid:oid rngsubtype:oid rngmultitypid:oid",
  pg_sequence: `seqrelid:oid seqtypid:oid seqstart:int8 seqincrement:int8 seqmax:int8 seqmin:int8 seqcache:int8
    seqcycle:bool`,
  pg_shdescription: "objoid:oid classoid:oid description",
  pg_statistic_ext: "oid:oid stxrelid:oid stxname stxnamespace:oid stxstattarget:int2 stxkind:char[]",
  pg_tablespace: "oid:oid spcname spcowner:oid",
}).map(([name, columns]) => defineRelation(name, columns));
