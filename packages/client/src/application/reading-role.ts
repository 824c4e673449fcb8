/**
 * `samsa setup` gives its role in PostgreSQL this comment, followed by the name of the application's role. PostgreSQL does
 * not pass a role's settings on, so the source reads them from the role that the comment names. It is a stored format.
 */
export const readingRoleComment = "Samsa reads with the settings of the role ";
