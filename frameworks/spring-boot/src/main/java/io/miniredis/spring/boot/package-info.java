/**
 * A server for each application context. With this module on the class path of the tests, Spring
 * connects to that server instead of the Redis that the application's properties name.
 */
@NullMarked
package io.miniredis.spring.boot;

import org.jspecify.annotations.NullMarked;
