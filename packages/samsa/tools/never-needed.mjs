/**
 * Replaces dependencies that are never used: fastify's logger, validation and glob patterns, and the certificates of
 * Amazon RDS, which mysql2 only loads for a named TLS profile.
 */
export const glob = undefined;
export default null;
