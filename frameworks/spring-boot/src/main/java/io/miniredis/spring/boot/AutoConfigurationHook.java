package io.miniredis.spring.boot;

import org.jspecify.annotations.Nullable;
import org.springframework.beans.factory.BeanFactory;
import org.springframework.beans.factory.BeanFactoryAware;
import org.springframework.beans.factory.config.ConfigurableListableBeanFactory;
import org.springframework.boot.autoconfigure.AutoConfigurationImportEvent;
import org.springframework.boot.autoconfigure.AutoConfigurationImportListener;
import org.springframework.context.EnvironmentAware;
import org.springframework.core.env.ConfigurableEnvironment;
import org.springframework.core.env.Environment;

/**
 * Reaches a context that is built by hand, if it has {@code @EnableAutoConfiguration} or
 * {@code @ImportAutoConfiguration}.
 */
final class AutoConfigurationHook
    implements AutoConfigurationImportListener, BeanFactoryAware, EnvironmentAware {
  private @Nullable BeanFactory beanFactory;
  private @Nullable Environment environment;

  @Override
  public void setBeanFactory(BeanFactory beanFactory) {
    this.beanFactory = beanFactory;
  }

  @Override
  public void setEnvironment(Environment environment) {
    this.environment = environment;
  }

  @Override
  public void onAutoConfigurationImportEvent(AutoConfigurationImportEvent event) {
    if (beanFactory instanceof ConfigurableListableBeanFactory beans
        && environment instanceof ConfigurableEnvironment properties
        && !beans.containsSingleton(Redirection.MARKER)
        && !beans.containsSingleton(Redirection.BEAN)) {
      beans.registerSingleton(Redirection.BEAN, new Redirection(properties));
    }
  }
}
