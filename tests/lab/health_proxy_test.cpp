// The address is never on a node whose proxy does not answer while it answers on the other one, in
// whichever order they fail, come back and boot.
#include "tests/ha-lab/lab/web_service.hpp"
#include "tests/lab/cluster_test.hpp"

namespace hb::lab {
namespace {

class HealthProxy : public ClusterTest {
  protected:
    void run() {
        ClusterConfig config;
        config.more = {
            "health all interval=500ms fall=2 rise=2 word=ready http http://127.0.0.1/healthz"};
        prepare_cluster(config);
        for (const unsigned n : {1U, 2U})
            start_web_service(node(n));
        start_cluster();
        // Otherwise a kill could reset the very first check, which would fail for that reason.
        for (const unsigned n : {1U, 2U})
            cluster().wait_log(n, "/healthz' passes");
    }
    void fails(unsigned n) {
        begin();
        ASSERT_GT(node(n).kill("haproxy"), 0U);
        says(n, "fails: Connection refused");
    }
    void works(unsigned n) {
        begin();
        start_web_service(node(n));
        says(n, "/healthz' passes");
    }
    bool stays_on(unsigned n) {
        return stays([&] { return node(n).holds(kVip) && !node(3 - n).holds(kVip); });
    }
    void answers(unsigned n) { first_answer(lab().client(), kVip, node(n).name()); }
};

TEST_F(HealthProxy, both_fail_and_come_back_in_either_order) {
    run();
    answers(1);
    fails(1);
    answers(2);
    fails(2);
    EXPECT_TRUE(stays_on(2)) << "it works nowhere";
    works(1);
    answers(1);
    works(2);
    EXPECT_TRUE(stays_on(1));

    fails(2);
    fails(1);
    EXPECT_TRUE(stays_on(1)) << "it works nowhere";
    works(1);
    answers(1);
    works(2);
    EXPECT_TRUE(stays_on(1));
}

TEST_F(HealthProxy, a_node_that_boots_with_a_failing_check_gets_nothing) {
    run();
    node(1).power_off();
    answers(2);
    const std::size_t mark = lab().addresses().mark();
    cluster().boot(1);
    cluster().wait_log(1, "fails: Connection refused", log_);
    cluster().wait_all_active();
    EXPECT_TRUE(stays_on(2));
    for (const AddressEvent& event : lab().addresses().events_of(kVip, mark))
        EXPECT_NE(event.node, 1U) << lab().addresses().text(kVip);
    works(1);
    answers(1);
}

}  // namespace
}  // namespace hb::lab
