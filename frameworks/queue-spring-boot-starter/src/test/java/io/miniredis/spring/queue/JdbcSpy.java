package io.miniredis.spring.queue;

import java.lang.reflect.InvocationHandler;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Proxy;
import java.sql.Connection;
import java.sql.SQLException;
import java.sql.Statement;
import java.util.Arrays;
import java.util.List;
import javax.sql.DataSource;

/** Lets a test act between any two JDBC calls of the relay. */
final class JdbcSpy {
  interface Observer {
    void beforeCall(String method, List<Object> arguments) throws SQLException;
  }

  private JdbcSpy() {}

  static DataSource ofRelay(DataSource target, Observer observer) {
    return (DataSource) wrap(DataSource.class, target, observer);
  }

  private static Object wrap(Class<?> type, Object target, Observer observer) {
    InvocationHandler handler =
        (proxy, method, arguments) -> {
          if (method.getName().equals("equals")) {
            return proxy == arguments[0];
          }
          if (Thread.currentThread().getName().equals("mini-redis-outbox")) {
            observer.beforeCall(
                method.getName(), arguments == null ? List.of() : Arrays.asList(arguments));
          }
          try {
            Object result = method.invoke(target, arguments);
            return result instanceof Connection || result instanceof Statement
                ? wrap(method.getReturnType(), result, observer)
                : result;
          } catch (InvocationTargetException e) {
            throw e.getCause();
          }
        };
    return Proxy.newProxyInstance(JdbcSpy.class.getClassLoader(), new Class<?>[] {type}, handler);
  }
}
