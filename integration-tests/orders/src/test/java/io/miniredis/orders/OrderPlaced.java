package io.miniredis.orders;

/** The event in the outbox, and the payload of its job. */
record OrderPlaced(int id) {}
