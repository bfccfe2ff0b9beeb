/**
 * Workers: everything between the fetch of a job and the report of its outcome. The API enters
 * through {@code DefaultWorkerBuilder} and {@code DefaultChildren}; no other class is public.
 *
 * <p>Start with {@code WorkerState}, which makes all decisions and has the diagram of states.
 * {@code WorkerEvents} delivers its events, and {@code DefaultWorker} passes its actions on: {@code
 * Fetcher} gets jobs, {@code JobRunner} calls the handler, {@code LeaseRenewer} renews leases, and
 * {@code OutcomeReporter} reports outcomes. The steps of a job are in {@code DefaultSteps} and
 * {@code StepRunner}.
 */
@NullMarked
package io.miniredis.client.internal.worker;

import org.jspecify.annotations.NullMarked;
