// Library: Amazon's DynamoDB Lock Client
// Install: maven com.amazonaws:dynamodb-lock-client:1.5.0 software.amazon.awssdk:dynamodb:2.32.10 org.slf4j:slf4j-nop:2.0.20
// Service: dynamodb
// Source:  https://github.com/awslabs/amazon-dynamodb-lock-client
// Claims:  renewed lease
import com.amazonaws.services.dynamodbv2.AcquireLockOptions;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBLockClient;
import com.amazonaws.services.dynamodbv2.AmazonDynamoDBLockClientOptions;
import com.amazonaws.services.dynamodbv2.CreateDynamoDBTableOptions;
import java.util.concurrent.TimeUnit;
import software.amazon.awssdk.services.dynamodb.DynamoDbClient;
import software.amazon.awssdk.services.dynamodb.model.ProvisionedThroughput;
import software.amazon.awssdk.services.dynamodb.model.ResourceInUseException;

class DynamoDbLockClient {
  public static void main(String[] arguments) throws Exception {
    var database = DynamoDbClient.create();
    var capacity = ProvisionedThroughput.builder().readCapacityUnits(5L).writeCapacityUnits(5L).build();
    try {
      AmazonDynamoDBLockClient.createLockTableInDynamoDB(
          CreateDynamoDBTableOptions.builder(database, capacity, "locks").build());
    } catch (ResourceInUseException exists) {
      // Another client was first.
    }
    var locks = new AmazonDynamoDBLockClient(AmazonDynamoDBLockClientOptions.builder(database, "locks")
        .withTimeUnit(TimeUnit.SECONDS)
        .withLeaseDuration(10L)
        .withHeartbeatPeriod(3L)
        .withCreateHeartbeatBackgroundThread(true)
        .build());
    Worker.repeat(arguments, () -> {
      var acquired = locks.tryAcquireLock(AcquireLockOptions.builder("job").build());
      if (acquired.isEmpty()) {
        Worker.say("failed");
        return;
      }
      try (var lock = acquired.get()) {
        Worker.change(() -> !lock.isExpired(), null);
      }
    });
  }
}
