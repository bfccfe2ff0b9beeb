/**
 * The implementation of the client. It is no API, even where a class is public: any release may
 * change it.
 *
 * <p>Each interface of the API has its {@code Default} class here. They create a {@code Request},
 * which a {@code RequestRouter} or a {@code BlockingCommand} sends to the node that {@code
 * Topology} names.
 *
 * <p>To follow a job, read {@code DefaultQueue}, {@code DefaultAsyncQueue}, {@code DefaultPut} and
 * {@code PendingPuts} for its put, then {@code DefaultWorker}, {@code Fetcher}, {@code
 * LeaseRenewer} and {@code JobRunner} for its delivery.
 */
@NullMarked
package io.miniredis.client.internal;

import org.jspecify.annotations.NullMarked;
