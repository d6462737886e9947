#pragma once
// TlsStream: runtime::Stream over TLS over a SocketStream. Writes encrypt up to 256 KiB (16
// records) before each system call. An idle stream holds no buffers of its own: large ones are
// borrowed from its thread.

#include "common/runtime/network.hpp"
#include "common/runtime_asio/blocking_pool.hpp"
#include "common/runtime_asio/socket_stream.hpp"
#include "common/runtime_asio/tls_records.hpp"
#include "common/runtime_asio/tls_session.hpp"

#include <memory>

namespace sealane::asio_runtime {

class TlsStream final : public runtime::Stream {
 public:
    // Usable after handshake() only. `identity` as the listener or the connecting program has it.
    TlsStream(
        BlockingPool& pool,
        std::unique_ptr<SocketStream> plain,
        std::shared_ptr<const runtime::TlsIdentity> identity
    );

    // `server_name`: of clients, what the certificate must be for. The arithmetic of the handshake
    // runs on the pool. After a failure the peer has been told and the stream is closed.
    struct Handshake {
        TlsContext context;
        TlsRole role = TlsRole::kServer;
        std::string server_name;
        runtime::ClientRules rules = {};
    };
    [[nodiscard]] runtime::Task<Status> handshake(Handshake how, Instant deadline);

    [[nodiscard]] runtime::Task<Result<std::size_t>> read_some(
        MutableByteView into, Instant deadline
    ) override;
    [[nodiscard]] runtime::Task<Status> write(BufferChain bytes, Instant deadline) override;
    void close() override;
    [[nodiscard]] const runtime::Peer& peer() const override { return peer_; }
    [[nodiscard]] const runtime::TlsIdentity& identity() const { return *identity_; }
    // After the handshake.
    [[nodiscard]] Status still_trusted(SSL_CTX& now) const { return session_->still_trusted(now); }
    [[nodiscard]] std::vector<runtime::Authority> peer_authorities() const {
        return session_->peer_authorities();
    }
    [[nodiscard]] std::optional<runtime::CertificateValidity> peer_validity() const {
        return session_->peer_validity();
    }
    [[nodiscard]] bool peer_has_spoken() const { return peer_has_spoken_; }
    [[nodiscard]] bool is_established() const { return established_; }

 private:
    [[nodiscard]] runtime::Task<Status> exchange_flights(TlsRole role, Instant deadline);
    // Reads ciphertext for the session; errors are the plain stream's.
    [[nodiscard]] runtime::Task<Status> fetch_input(Instant deadline);
    [[nodiscard]] Status check_first_bytes(TlsRole role) const;
    [[nodiscard]] runtime::Task<void> part();
    [[nodiscard]] runtime::Task<Status> write_slices(BufferChain bytes, Instant deadline);
    [[nodiscard]] runtime::Task<Status> write_stretch(const StoredBytes& bytes, Instant deadline);
    [[nodiscard]] runtime::Task<Status> send_encrypted(Instant deadline);
    // Each takes up to a batch. The second says how much that was.
    [[nodiscard]] Status encrypt_batch(RecordPieces& pieces);
    [[nodiscard]] Result<std::size_t> encrypt_stretch(const StoredBytes& bytes, std::size_t from);
    // Decrypts what else has arrived, without waiting; how much that was.
    [[nodiscard]] std::size_t read_arrived(MutableByteView into);
    [[nodiscard]] runtime::Task<Status> flush(Instant deadline);
    void flush_now();
    [[nodiscard]] Error reason_for(Error write_error);

    BlockingPool& pool_;
    std::unique_ptr<SocketStream> plain_;
    std::shared_ptr<const runtime::TlsIdentity> identity_;  // of all streams of a listener
    runtime::Peer peer_;
    std::shared_ptr<TlsSession> session_;  // shared with the pool during the handshake
    bool handshaking_ = false;
    bool peer_has_spoken_ = false;
    bool established_ = false;
    bool reading_ = false;
    bool writing_ = false;
};

}  // namespace sealane::asio_runtime
