<?xml version="1.0" encoding="UTF-8"?>
<project>
  <modelVersion>4.0.0</modelVersion>

  <parent>
    <groupId>org.springframework.boot</groupId>
    <artifactId>spring-boot-starter-parent</artifactId>
    <version>4.2.1</version>
    <relativePath/>
  </parent>

  <groupId>example</groupId>
  <artifactId>shop</artifactId>
  <version>1.0-SNAPSHOT</version>

  <properties>
    <java.version>25</java.version>

    <!-- Set kraft-lab.url to the address of a release's kraft-lab.jar, or kraft-lab.jar to a local file. -->
    <kraft-lab.url/>
    <kraft-lab.jar>${kraft-lab.download}</kraft-lab.jar>
    <!-- The JAR is downloaded once for each version, so change the version together with the address. -->
    <kraft-lab.version>0.10.0</kraft-lab.version>
    <!-- The JAR is kept with Maven's other downloads, so that a CI server caches it with them. -->
    <kraft-lab.download>${settings.localRepository}/kraft-lab/${kraft-lab.version}/kraft-lab.jar</kraft-lab.download>

    <!-- These options override those in crash-test.args. -->
    <crash-test.options/>
    <skipTests>false</skipTests>
  </properties>

  <dependencies>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-kafka</artifactId>
    </dependency>
    <dependency>
      <groupId>org.springframework.boot</groupId>
      <artifactId>spring-boot-starter-jdbc</artifactId>
    </dependency>
    <dependency>
      <groupId>org.postgresql</groupId>
      <artifactId>postgresql</artifactId>
      <scope>runtime</scope>
    </dependency>
  </dependencies>

  <build>
    <finalName>shop</finalName>
    <plugins>
      <plugin>
        <groupId>org.springframework.boot</groupId>
        <artifactId>spring-boot-maven-plugin</artifactId>
      </plugin>

      <plugin>
        <artifactId>maven-antrun-plugin</artifactId>
        <executions>
          <execution>
            <id>require-kraft-lab</id>
            <phase>validate</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target>
                <condition property="kraft-lab.configured">
                  <or>
                    <length string="${kraft-lab.url}" when="greater" length="0"/>
                    <and>
                      <not><equals arg1="${kraft-lab.jar}" arg2="${kraft-lab.download}"/></not>
                      <available file="${kraft-lab.jar}" type="file"/>
                    </and>
                  </or>
                </condition>
                <fail unless="kraft-lab.configured">
                  The crash test needs kraft-lab's JAR. Set one of these properties in pom.xml, or with -D:
                  kraft-lab.url is the address of a release's kraft-lab.jar.
                  kraft-lab.jar is an existing file. In a clone, 'mvn package -DskipTests' builds it in target/release.
                  To build without the tests, add -DskipTests.
                </fail>
              </target>
            </configuration>
          </execution>
          <execution>
            <id>download-kraft-lab</id>
            <phase>pre-integration-test</phase>
            <goals>
              <goal>run</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <target xmlns:unless="ant:unless">
                <dirname file="${kraft-lab.jar}" property="kraft-lab.directory"/>
                <mkdir dir="${kraft-lab.directory}"/>
                <get src="${kraft-lab.url}" dest="${kraft-lab.jar}" skipexisting="true"
                     unless:blank="${kraft-lab.url}"/>
              </target>
            </configuration>
          </execution>
        </executions>
      </plugin>

      <plugin>
        <groupId>org.codehaus.mojo</groupId>
        <artifactId>exec-maven-plugin</artifactId>
        <version>3.8.1</version>
        <executions>
          <execution>
            <id>crash-test</id>
            <phase>integration-test</phase>
            <goals>
              <goal>exec</goal>
            </goals>
            <configuration>
              <skip>${skipTests}</skip>
              <executable>${java.home}/bin/java</executable>
              <commandlineArgs>
                -XX:TieredStopAtLevel=1 --sun-misc-unsafe-memory-access=allow
                -jar "${kraft-lab.jar}" crash-test ${crash-test.options} @crash-test.args
              </commandlineArgs>
            </configuration>
          </execution>
        </executions>
      </plugin>
    </plugins>
  </build>
</project>
