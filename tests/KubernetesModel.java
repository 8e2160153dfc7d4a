///usr/bin/env jbang "$0" "$@" ; exit $?
//JAVA 17+
//DEPS io.fabric8:kubernetes-model-batch:7.9.0
//DESCRIPTION Prints the class path of a model of the Kubernetes API

/**
 * Prints the class path of the Kubernetes API model. The model is resolved in a separate script because its
 * dependencies would change the versions of the libraries that Kafka uses.
 */
class KubernetesModel {
    public static void main(String... args) {
        System.out.println(System.getProperty("java.class.path"));
    }
}
