package io.miniredis.server.acl;

import org.jspecify.annotations.Nullable;

/**
 * An invalid ACL rule. The message is Redis's reply and may contain a password, so it must not be
 * logged: see {@link #reason}.
 */
public final class AclRuleException extends Exception {
  private static final long serialVersionUID = 1L;

  private final String reason;
  private final @Nullable String rule;

  AclRuleException(String reason) {
    this(reason, reason, null);
  }

  private AclRuleException(String message, String reason, @Nullable String rule) {
    super(message);
    this.reason = reason;
    this.rule = rule;
  }

  /** Returns the same error with the rule in its message. */
  AclRuleException of(String rule) {
    return new AclRuleException(
        "Error in ACL SETUSER modifier '" + rule + "': " + reason, reason, rule);
  }

  /** The error for an unclosed parenthesis. */
  static AclRuleException unmatched(String rule) {
    return new AclRuleException(
        "Unmatched parenthesis in acl selector starting at '" + rule + "'.",
        "Unmatched parenthesis in selector definition",
        null);
  }

  /** The reason, safe for logs. */
  public String reason() {
    return reason;
  }

  /** The invalid rule, which may be a password; null if the error is not that of one rule. */
  @Nullable String rule() {
    return rule;
  }
}
