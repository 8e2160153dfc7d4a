package scripts.lib.checks.transactions;

import java.util.ArrayList;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.Set;
import java.util.concurrent.ExecutionException;
import org.apache.kafka.clients.admin.Admin;
import org.apache.kafka.clients.admin.ProducerState;
import org.apache.kafka.clients.admin.TransactionDescription;
import org.apache.kafka.clients.admin.TransactionState;
import org.apache.kafka.common.TopicPartition;
import org.apache.kafka.common.errors.TransactionalIdNotFoundException;

/** Finds transactions that are open in a partition although their coordinator will never write a marker there. */
record HangingTransactions(Admin admin, Map<Long, String> transactionalIdsByProducerId) {
    /** In these states, the coordinator has already written every marker of the producer's last transaction. */
    private static final Set<TransactionState> FINISHED_STATES =
            Set.of(TransactionState.EMPTY, TransactionState.COMPLETE_COMMIT, TransactionState.COMPLETE_ABORT);

    record OpenTransaction(String transactionalId, TopicPartition partition, long firstOffset) {}

    List<OpenTransaction> findIn(Set<TopicPartition> partitions) throws ExecutionException, InterruptedException {
        List<OpenTransaction> hanging = new ArrayList<>();
        for (OpenTransaction open : listOpen(partitions)) {
            if (isUnknownToCoordinator(open)) {
                hanging.add(open);
            }
        }

        // A healthy transaction may have ended between the two questions, but then it is no longer open.
        if (!hanging.isEmpty()) {
            hanging.retainAll(listOpen(partitions));
        }
        return hanging;
    }

    private List<OpenTransaction> listOpen(Set<TopicPartition> partitions)
            throws ExecutionException, InterruptedException {
        List<OpenTransaction> open = new ArrayList<>();
        admin.describeProducers(partitions).all().get().forEach((partition, state) -> {
            for (ProducerState producer : state.activeProducers()) {
                String transactionalId = transactionalIdsByProducerId.get(producer.producerId());
                OptionalLong firstOffset = producer.currentTransactionStartOffset();
                if (transactionalId != null && firstOffset.isPresent()) {
                    open.add(new OpenTransaction(transactionalId, partition, firstOffset.getAsLong()));
                }
            }
        });
        return open;
    }

    private boolean isUnknownToCoordinator(OpenTransaction open) throws ExecutionException, InterruptedException {
        TransactionDescription description;
        try {
            description = admin.describeTransactions(List.of(open.transactionalId))
                    .description(open.transactionalId)
                    .get();
        } catch (ExecutionException e) {
            // The coordinator forgets an unused transactional ID after a week.
            if (e.getCause() instanceof TransactionalIdNotFoundException) {
                return true;
            }
            throw e;
        }

        boolean isOngoingElsewhere = description.state() == TransactionState.ONGOING
                && !description.topicPartitions().contains(open.partition);
        return isOngoingElsewhere || FINISHED_STATES.contains(description.state());
    }
}
