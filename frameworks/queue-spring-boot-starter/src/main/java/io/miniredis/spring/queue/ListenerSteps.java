package io.miniredis.spring.queue;

import io.miniredis.client.DoNotRetryException;
import io.miniredis.client.internal.LogText;
import java.lang.reflect.Method;
import org.springframework.transaction.TransactionDefinition;
import org.springframework.transaction.annotation.AnnotationTransactionAttributeSource;
import org.springframework.transaction.interceptor.TransactionAttribute;
import org.springframework.transaction.support.TransactionSynchronizationManager;
import org.springframework.util.ClassUtils;

/**
 * Keeps steps out of transactions: a rollback would undo the work of a step, and leave it stored as
 * done.
 */
final class ListenerSteps {
  private static final String ADVICE =
      ", whose rollback would leave its steps stored: begin the transaction inside a step instead";

  private static final boolean HAS_TRANSACTIONS =
      ClassUtils.isPresent(
          "org.springframework.transaction.TransactionDefinition",
          ListenerSteps.class.getClassLoader());

  private ListenerSteps() {}

  /**
   * @param type the class of the bean without the proxy
   * @throws IllegalArgumentException if the method runs in a transaction
   */
  static void checkMethod(Class<?> type, Method method) {
    if (HAS_TRANSACTIONS && Transactions.areBegunBy(type, method)) {
      throw new IllegalArgumentException(
          "a listener that takes Steps must not be @Transactional, or run in a transaction"
              + ADVICE);
    }
  }

  static void beforeStep(String name) {
    if (HAS_TRANSACTIONS && Transactions.isActive()) {
      throw new DoNotRetryException(
          "step " + LogText.escape(name) + " is in a transaction" + ADVICE);
    }
  }

  /** A class of its own, which is loaded only if spring-tx is there. */
  private static final class Transactions {
    static boolean areBegunBy(Class<?> type, Method method) {
      TransactionAttribute attribute =
          new AnnotationTransactionAttributeSource(false).getTransactionAttribute(method, type);
      return attribute != null
          && attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_NOT_SUPPORTED
          && attribute.getPropagationBehavior() != TransactionDefinition.PROPAGATION_NEVER;
    }

    static boolean isActive() {
      return TransactionSynchronizationManager.isActualTransactionActive();
    }
  }
}
