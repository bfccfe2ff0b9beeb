/**
 * The FT.* commands, as an extension of the server.
 *
 * <p><b>Experimental:</b> a minor release may change the commands and settings of search. Later
 * releases still load its data. These classes are internal.
 */
@NullMarked
package io.miniredis.search;

import org.jspecify.annotations.NullMarked;
