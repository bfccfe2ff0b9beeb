/**
 * The implementation of the client. It is no API, even where a class is public: any release may
 * change it.
 *
 * <p>Each interface of the API has its {@code Default} class here. They create a {@code Request},
 * which a {@code SharedConnection} or a {@code BlockingCommand} sends to the node that {@code
 * Topology} names.
 */
@NullMarked
package io.miniredis.client.internal;

import org.jspecify.annotations.NullMarked;
