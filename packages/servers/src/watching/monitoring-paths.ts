/** The paths for metrics and health checks. */
export const monitoringPaths: readonly string[] = ["/metrics", "/metrics/clients", "/healthz", "/readyz"];
