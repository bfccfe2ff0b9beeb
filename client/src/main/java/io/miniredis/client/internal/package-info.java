/**
 * The implementation of the client. It is no API, even where a class is public: any release may
 * change it. It has three layers, each of which uses only those after it:
 *
 * <ol>
 *   <li>{@code worker} fetches jobs, renews their leases, and runs their handlers and steps.
 *   <li>{@code queue} implements the client and its queues: puts, gets and administration.
 *   <li>{@code connection} gets a command to the right server, and retries it.
 * </ol>
 *
 * <p>This package is their base, and knows no connection. It has codecs, the conversion of replies,
 * the text of errors and logs, and helpers for futures and threads. Most interfaces of the API are
 * implemented by the class of their name with the prefix {@code Default}.
 */
@NullMarked
package io.miniredis.client.internal;

import org.jspecify.annotations.NullMarked;
