/** The users and shared settings of a group: state of its log, which commands and files change. */
@NullMarked
package io.miniredis.server.cluster.config;

import org.jspecify.annotations.NullMarked;
