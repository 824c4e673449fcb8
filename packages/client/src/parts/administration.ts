/** The administration, as web pages load it. */
import { AclsAdmin } from "../admin/access/acls.ts";
import { QuotasAdmin } from "../admin/access/quotas.ts";
import { TokensAdmin } from "../admin/access/tokens.ts";
import { UsersAdmin } from "../admin/access/users.ts";
import { ClusterAdmin } from "../admin/cluster.ts";
import { ConfigsAdmin } from "../admin/configs.ts";
import { GroupsAdmin } from "../admin/groups/groups.ts";
import { ShareGroupsAdmin } from "../admin/groups/share-groups.ts";
import { LogDirsAdmin } from "../admin/log-dirs.ts";
import { PartitionsAdmin } from "../admin/partitions.ts";
import { RecordsAdmin } from "../admin/records.ts";
import { TopicsAdmin } from "../admin/topics.ts";
import { TransactionsAdmin } from "../admin/transactions.ts";
import { checkMethods } from "../check-calls.ts";
import * as calls from "../generated/calls.ts";

export { Admin } from "../admin/admin.ts";
export { explainWait } from "../admin/groups/explain-wait.ts";

checkMethods(AclsAdmin, calls.methodsOfAclsAdmin);
checkMethods(ClusterAdmin, calls.methodsOfClusterAdmin);
checkMethods(ConfigsAdmin, calls.methodsOfConfigsAdmin);
checkMethods(GroupsAdmin, calls.methodsOfGroupsAdmin);
checkMethods(LogDirsAdmin, calls.methodsOfLogDirsAdmin);
checkMethods(PartitionsAdmin, calls.methodsOfPartitionsAdmin);
checkMethods(QuotasAdmin, calls.methodsOfQuotasAdmin);
checkMethods(RecordsAdmin, calls.methodsOfRecordsAdmin);
checkMethods(ShareGroupsAdmin, calls.methodsOfShareGroupsAdmin);
checkMethods(TokensAdmin, calls.methodsOfTokensAdmin);
checkMethods(TopicsAdmin, calls.methodsOfTopicsAdmin);
checkMethods(TransactionsAdmin, calls.methodsOfTransactionsAdmin);
checkMethods(UsersAdmin, calls.methodsOfUsersAdmin);
