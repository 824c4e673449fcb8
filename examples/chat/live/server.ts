/** The live queries. They are ordinary SELECTs of Drizzle, and a page knows only their names. */
import { and, desc, eq, exists, gt, sql } from "drizzle-orm";
import { connectSql, createLiveHandler } from "samsa/live";
import { db } from "../db";
import { channels, members, messages, users, wordsOf } from "../db/schema";
import { currentUser } from "../db/session";
import { messagesMax } from "./limits";

const samsa = connectSql({ url: process.env.SAMSA_URL ?? "http://127.0.0.1:8088" });

/** Access is part of each query, so a user who leaves a channel loses its messages at once. */
const membership = (user: number, channel: number | typeof messages.channelId) =>
  and(eq(members.userId, user), eq(members.channelId, channel));

export const live = createLiveHandler({
  authenticate: currentUser,
  queries: {
    channels: (user) =>
      samsa.live(
        db
          .select({
            id: channels.id,
            name: channels.name,
            unread: db.$count(messages, and(eq(messages.channelId, channels.id), gt(messages.id, members.lastReadId))),
          })
          .from(channels)
          .innerJoin(members, eq(members.channelId, channels.id))
          .where(eq(members.userId, user))
          .orderBy(channels.id),
      ),

    messages: (user, { channel, count }: { channel: number; count: number }) =>
      samsa.live(
        db.query.messages.findMany({
          with: { author: true },
          where: and(
            eq(messages.channelId, channel),
            exists(db.select().from(members).where(membership(user, channel))),
          ),
          orderBy: desc(messages.id),
          // The input is any value from the page, and Drizzle leaves out a limit that is negative or no number.
          limit: count > 0 && count < messagesMax ? Number(count) : messagesMax,
        }),
      ),

    search: (user, text: string) =>
      samsa.live(
        db
          .select({ message: messages, author: users, channel: channels.name })
          .from(messages)
          .innerJoin(members, membership(user, messages.channelId))
          .innerJoin(channels, eq(channels.id, messages.channelId))
          .innerJoin(users, eq(users.id, messages.authorId))
          .where(sql`${wordsOf(messages.body)} @@ websearch_to_tsquery('english', ${String(text)})`)
          .orderBy(desc(messages.id))
          .limit(20),
      ),
  },
});
