/** The commands on time series. */
@NullMarked
package io.miniredis.server.command.timeseries;

import org.jspecify.annotations.NullMarked;
