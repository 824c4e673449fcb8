/** The header with the IP address of a user whose request one server passes on to another, signed by a node. */
export const forwardedForHeader = "samsa-forwarded-for";
