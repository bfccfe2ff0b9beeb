/**
 * Workers: everything between the fetch of a job and the report of its outcome. The API enters
 * through {@code DefaultWorkerBuilder} and {@code DefaultChildren}; no other class is public.
 *
 * <p>Start with {@code DefaultWorker}, which decides how many jobs to fetch, and which thread runs
 * them. {@code Fetcher} gets the jobs, {@code LeaseRenewer} renews their leases, and {@code
 * JobRunner} calls the handler and reports each outcome. The steps of a job are in {@code
 * DefaultSteps} and {@code StepRunner}.
 */
@NullMarked
package io.miniredis.client.internal.worker;

import org.jspecify.annotations.NullMarked;
